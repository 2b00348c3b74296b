// Makes names for saved files that every operating system takes.

/** Returns the name for a run's files. The time of day tells two runs of a day apart. */
export function buildFileName({
  id,
  title,
  name,
  date,
}: Pick<ArchivedRun, "id" | "title" | "name" | "date">): string {
  const when = date === null ? id : new Date(date * 1000).toLocaleString("sv").replaceAll(":", ".");
  return [sanitizeFileName(title), sanitizeFileName(name), when].filter(Boolean).join(", ");
}

export function sanitizeFileName(text: string): string {
  const plain = text
    .replace(/[<>:"/\\|?*\p{Cc}\p{Cs}\p{Bidi_Control}]/gu, " ")
    .replace(/\s+/g, " ")
    .replace(/^[ .]+/, "");
  // A name has up to 255 bytes, and Windows takes "con.anything" for a device.
  const { read } = new TextEncoder().encodeInto(plain, new Uint8Array(90));
  return plain
    .slice(0, read)
    .trim()
    .replace(/^(con|prn|aux|nul|(?:com|lpt)[\d¹²³]) ?\./i, "$1_");
}

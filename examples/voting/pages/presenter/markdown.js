// Lessons as files that people can write by hand. README.md shows the format.

/** @type {Kind[]} */
export const KINDS = ["single", "multiple", "rating", "ranking", "text", "cloud", "questions"];

/** A line of a file that cannot be read. */
export class BadLine extends Error {
  /** @param {number} line @param {string} text */
  constructor(line, text) {
    super(text.slice(0, 80));
    this.line = line;
  }
}

/** Reads a file as editors save it: UTF-8, or on Windows UTF-16 or its Western code page. @param {Uint8Array} bytes */
export function decode(bytes) {
  try {
    return new TextDecoder({ 255: "utf-16le", 254: "utf-16be" }[bytes[0] ?? 0] ?? "utf-8", { fatal: true }).decode(bytes);
  } catch {
    return new TextDecoder("windows-1252").decode(bytes);
  }
}

/**
 * @param {string} text
 * @returns {{title: string, drafts: (Draft & {line: number})[]}}
 * @throws {BadLine}
 */
export function parse(text) {
  let title = "";
  /** @type {(Omit<Draft, "kind"> & {line: number, kind?: Kind})[]} */
  const drafts = [];
  /** @type {Map<string, string>} */
  const embedded = new Map();
  text.split(/\r\n?|\n/).forEach((raw, index) => {
    const line = raw.trim();
    const draft = drafts.at(-1);
    let [first, second] = ["", ""];
    /** Leaves the pattern's groups in `first` and `second`. @param {RegExp} pattern */
    function match(pattern) {
      const found = pattern.exec(line);
      [, first = "", second = ""] = found ?? [];
      return found !== null;
    }
    const kind = KINDS.find((one) => line.toLowerCase().replace(/\s/g, "") === `kind:${one}`);
    if (match(/^##+\s*(.+)/)) drafts.push({ line: index + 1, question: first, options: [] });
    else if (!draft && match(/^#\s*(.*)/)) title = first;
    else if (match(/^\[(.+?)\]:\s*(data:\S+)$/)) embedded.set(first, second);
    else if (draft && match(/^(?:[-*+•–]|\d+[.)])\s+(?:\[([ xX]?)\]\s*)?(.+)/)) draft.options.push({ text: second, right: /x/i.test(first) });
    else if (draft && match(/^!\[(.*)\][([](.+)[)\]]$/)) draft.picture = { alt: first, source: second };
    else if (draft && match(/^time\s*:\s*(\d+)\s*s?$/i)) draft.seconds = Number(first);
    else if (draft && kind) draft.kind = kind;
    else if (line) throw new BadLine(index + 1, line);
  });
  for (const { picture } of drafts) if (picture) picture.source = embedded.get(picture.source) ?? picture.source;
  return { title, drafts: drafts.map((draft) => ({ kind: usualKind(draft.options), ...draft })) };
}

/** The default if the file specifies no kind. @param {Draft["options"]} options @returns {Kind} */
function usualKind(options) {
  if (options.length === 0) return "text";
  return options.filter(({ right }) => right).length > 1 ? "multiple" : "single";
}

/** Pictures go to the end of the file, out of the way. @param {string} title @param {Draft[]} drafts */
export function format(title, drafts) {
  const lines = [`# ${title}`];
  const pictures = [];
  for (const { kind, question, options, seconds, picture } of drafts) {
    lines.push("", `## ${question}`);
    if (kind !== usualKind(options)) lines.push(`kind: ${kind}`);
    if (seconds) lines.push(`time: ${seconds}`);
    if (picture) lines.push(`![${picture.alt}][picture ${pictures.push(picture.source)}]`);
    for (const { text, right } of options) lines.push(`- ${right ? "[x] " : text.startsWith("[") ? "[ ] " : ""}${text}`);
  }
  return [...lines, "", ...pictures.map((source, index) => `[picture ${index + 1}]: ${source}\n`)].join("\n");
}

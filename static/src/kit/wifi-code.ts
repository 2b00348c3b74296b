/** The text of a Wi-Fi QR code, in ZXing's format, which iOS and Android read. */

export interface Wifi {
  readonly name: string;
  /** Empty for an open network. */
  readonly password: string;
}

export function wifiText({ name, password }: Wifi): string {
  const secured = password === "" ? "T:nopass;" : "T:WPA;";
  return `WIFI:${secured}S:${escaped(name)};${password === "" ? "" : `P:${escaped(password)};`};`;
}

function escaped(text: string): string {
  return text.replace(/[\\;,:"]/g, "\\$&");
}

/** Why no network can have this name or password; empty if one can. */
export function whatIsWrong({ name, password }: Wifi): string {
  if (name === "") return "";
  if (new TextEncoder().encode(name).length > 32) return "That is too long for a Wi-Fi’s name.";
  const fits = password === "" || (password.length >= 8 && password.length <= 64);
  return fits ? "" : "A Wi-Fi’s password has 8 to 64 characters.";
}

export function readWifi(stored: string | null): Wifi | undefined {
  try {
    const { name, password } = JSON.parse(stored ?? "") as Record<string, unknown>;
    return typeof name === "string" && typeof password === "string"
      ? { name, password }
      : undefined;
  } catch {
    return undefined;
  }
}

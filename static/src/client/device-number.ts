/** Six digits that stand for a device, such as "482 913", for people to compare. */
export function deviceNumber(deviceId: string): string {
  const digits = String(Number.parseInt(deviceId.slice(0, 12), 16) % 1e6).padStart(6, "0");
  return `${digits.slice(0, 3)} ${digits.slice(3)}`;
}

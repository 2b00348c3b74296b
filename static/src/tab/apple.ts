/** Recognises iPhones and iPads. All their browsers are WebKit. */

/** What a node worker's URL ends with on an iPad. */
export const IPAD = "#ipad";

interface Device {
  readonly platform: string;
  readonly maxTouchPoints: number;
}

/** An iPad calls itself a Mac, and no Mac has a touch screen. */
export function isDisguisedIpad({ platform, maxTouchPoints }: Device): boolean {
  return platform === "MacIntel" && maxTouchPoints > 1;
}

export function isIos(device: Device): boolean {
  return device.platform.startsWith("iP") || isDisguisedIpad(device);
}

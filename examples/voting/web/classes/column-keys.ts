// Gives a device a key for each sitting of a column, since a tablet changes hands between them.

export const toColumnKey = (sitting: string, device: string): string => `${device}@${sitting}`;

/** Returns the device that a key stands for in a sitting, unless it is another sitting's. */
export const fromColumnKey = (sitting: string, key: string): string | undefined =>
  key.endsWith(`@${sitting}`) ? key.slice(0, -sitting.length - 1) : undefined;

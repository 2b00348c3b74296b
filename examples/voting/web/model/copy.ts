// Copies values that came as JSON.

/** Returns a deep copy. `structuredClone` needs Safari 15.4. */
export const copyJson = <Value>(value: Value): Value => JSON.parse(JSON.stringify(value)) as Value;

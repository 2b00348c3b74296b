/** Supplies `Object.hasOwn` for htmlparser2. Safari has it since 15.4, and Chrome since 93. */

(Object as { hasOwn?: unknown }).hasOwn ??= (object: object, key: string) =>
  Object.prototype.hasOwnProperty.call(object, key);

// Adds `at` to arrays. Safari before 15.4 and Chrome 91 lack it, and the remote may be such a
// phone.

if (!Array.prototype.at) {
  // oxlint-disable-next-line no-extend-native
  Object.defineProperty(Array.prototype, "at", {
    value(this: unknown[], index: number) {
      return this[index < 0 ? this.length + index : index];
    },
  });
}

// Adds `at` and `findLast` to arrays. Safari before 15.4 and Chrome 91 lack them, and the remote may
// be such a phone.

const METHODS = {
  at(this: unknown[], index: number): unknown {
    return this[index < 0 ? this.length + index : index];
  },
  findLast(this: unknown[], test: (item: unknown) => unknown): unknown {
    for (let index = this.length - 1; index >= 0; index--)
      if (test(this[index])) return this[index];
    return undefined;
  },
};

for (const [name, value] of Object.entries(METHODS)) {
  // oxlint-disable-next-line no-extend-native
  if (!(name in Array.prototype)) Object.defineProperty(Array.prototype, name, { value });
}

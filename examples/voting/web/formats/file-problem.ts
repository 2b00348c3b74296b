// The error of lesson files and term files. Their bundle has no words, so the page translates it.

/** Says why a file cannot be read or written, by the key of a sentence and the values for it. */
export class FileProblem extends Error {
  readonly key: string;
  readonly values: (string | number)[];

  constructor(key: string, ...values: (string | number)[]) {
    super([key, ...values].join(" "));
    this.name = "FileProblem";
    this.key = key;
    this.values = values;
  }
}

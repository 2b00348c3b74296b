/** Collects sealed values into batches, since a term has thousands and a request takes a while. */

import { BackupError } from "./requests";

/** A batch ends with the value that takes it beyond this many characters. */
const BATCH_CHARS = 1_000_000;
const BATCH_VALUES = 2_000;

/** Opens one batch. A value that does not open gives null. */
type OpenBatch = (sealed: string[]) => Promise<({ value: unknown } | null)[]>;

interface Waiting {
  readonly sealed: string;
  resolve(value: unknown): void;
  reject(error: unknown): void;
}

/** Sends one batch at a time. What is asked for meanwhile goes into the next. */
export class Unsealer {
  private readonly waiting: Waiting[] = [];
  private isSending = false;

  constructor(private readonly openBatch: OpenBatch) {}

  open(sealed: string): Promise<unknown> {
    return new Promise((resolve, reject) => {
      // A damaged state may hold anything here, which must not spoil the batch.
      this.waiting.push({ sealed: typeof sealed === "string" ? sealed : "", resolve, reject });
      if (this.isSending) return;
      this.isSending = true;
      queueMicrotask(() => void this.sendAll());
    });
  }

  private async sendAll(): Promise<void> {
    // oxlint-disable-next-line no-await-in-loop -- calls that come meanwhile fill the next batch
    while (this.waiting.length > 0) await this.send(this.takeBatch());
    this.isSending = false;
  }

  private takeBatch(): Waiting[] {
    let count = 0;
    let chars = 0;
    for (const { sealed } of this.waiting) {
      chars += sealed.length;
      if (++count === BATCH_VALUES || chars > BATCH_CHARS) break;
    }
    return this.waiting.splice(0, count);
  }

  private async send(batch: Waiting[]): Promise<void> {
    try {
      const opened = await this.openBatch(batch.map((one) => one.sealed));
      batch.forEach((one, index) => {
        const found = opened[index];
        if (found) one.resolve(found.value);
        else one.reject(new BackupError("bad_seal", "The backup's keys do not open this value."));
      });
    } catch (error) {
      for (const one of batch) one.reject(error);
    }
  }
}

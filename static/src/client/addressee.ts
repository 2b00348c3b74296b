/** A device and its sealing key. The key may come from anyone: it is checked against the id. */
export interface Addressee {
  readonly deviceId: string;
  readonly key: string;
}

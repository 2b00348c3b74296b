/** What a page does during one step. It is returned as one text, since calls to Python are slow. */

let effects: string[] = [];

export function emit(kind: string, id: string, text = ""): void {
  effects.push(`${kind}\u001F${id}\u001F${text}`);
}

export function drain(): string {
  const all = effects.join("\u001E");
  effects = [];
  return all;
}

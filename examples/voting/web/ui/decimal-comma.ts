// Lets a comma stand for the point in every field for a number. An English browser drops the comma
// without a word, so that 7,5 would become 75.

function replaceComma(event: InputEvent): void {
  const { target, data } = event;
  if (!(target instanceof HTMLInputElement) || target.type !== "number" || !data?.includes(","))
    return;
  event.preventDefault();
  // oxlint-disable-next-line no-deprecated -- such a field has no selection to set
  document.execCommand("insertText", false, data.replace(",", "."));
}

export const acceptDecimalCommas = (): void =>
  document.addEventListener("beforeinput", replaceComma);

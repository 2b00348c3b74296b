/** Explains a failed expression to somebody who knows Python. */

/** What an expression holds, and what to write instead. */
const HABITS: readonly (readonly [RegExp, string])[] = [
  [/\bif\b.*\belse\b/, "Write test ? a : b for a if test else b."],
  [/\s(and|or)\s|(^|[\s(])not\s/, "Write && for and, || for or, ! for not."],
  [/(^|[^.\w])(True|False|None)\b/, "Write true, false and null."],
  [/\sin\s/, "Write items.includes(item) for item in items."],
  [/`|\bf''/, "Join texts with +, like 'Lot ' + state.number."],
  [/=>|\?\.|\?\?|\.\.\./, "Expressions have no =>, ?., ?? or ...; && and || can often serve."],
];

/** The expression without what is in its quotes. */
export function withoutTexts(expression: string): string {
  return expression.replace(/'(\\.|[^'\\])*'|"(\\.|[^"\\])*"/g, "''");
}

/**
 * @param message - the error of Alpine or of the browser.
 * @param names - all that expressions can use.
 */
export function explain(message: string, expression: string, names: readonly string[]): string {
  const code = withoutTexts(expression);
  const habit = HABITS.find(([pattern]) => pattern.test(code))?.[1];
  const unknown = /^Undefined variable: (.*)/.exec(message)?.[1];
  if (unknown !== undefined) {
    return `There is no ${unknown}. ${habit ?? `Pages have: ${names.join(", ")}.`}`;
  }
  if (message.startsWith("CSP Parser Error")) {
    const said = message.replace("CSP Parser Error: ", "");
    return `This cannot be read. ${habit ?? `${said}.`}`;
  }
  if (message.includes("null or undefined")) {
    return 'What stands before a dot is missing or None. Check its spelling, or put the element in <template x-if="…">.';
  }
  if (/read.?only|not extensible|only a getter/.test(message)) {
    return "Only handlers can change the state. To compare, write ==.";
  }
  return message;
}

// Reads drawn text back as one line, for places that take no elements, such as a drop-down list.

/** @param {string} text */
const bracket = (text) => (/^(\d+|.)$/u.test(text) ? text : `(${text})`);

/** Returns a node's text, with a formula such as `x^2/(a+b)`. @param {Node} node @returns {string} */
export function readPlainText(node) {
  if (!(node instanceof Element)) return node.textContent ?? "";
  const parts = [...node.childNodes].map(readPlainText);
  const [first = "", second = "", third = ""] = parts;
  switch (node.localName) {
    case "annotation":
      return "";
    case "mfrac":
      return `${bracket(first)}/${bracket(second)}`;
    case "msup":
      return `${first}^${bracket(second)}`;
    case "msub":
    case "munder":
      return `${first}_${bracket(second)}`;
    case "msubsup":
    case "munderover":
      return `${first}_${bracket(second)}^${bracket(third)}`;
    case "msqrt":
      return `√${bracket(parts.join(""))}`;
    case "mroot":
      return `${bracket(first)}^(1/${bracket(second)})`;
    default:
      return parts.join("");
  }
}

// Draws the text of a question.

import { h } from "/ftweb/kit.js";

/** Draws $TeX$ as maths. If that fails, the source stays. @param {string} text */
export function rich(text) {
  // Text, a formula and its punctuation take turns. No line may begin with that punctuation.
  return text.split(/\$([^\s$](?:[^$]*[^\s$])?)\$(?!\d)([.,:;!?)]*)/).flatMap((part, index, parts) => {
    const element = h("span", {}, part);
    if (index % 3 !== 1) return index % 3 ? [] : [element];
    import("/ftweb/math.js").then(({ drawMath }) => drawMath(element, part)).catch(() => {});
    return [h("span", { class: "formula" }, element, parts[index + 1])];
  });
}

// Reads polls. The types are in types.d.ts.

import { isTyped, isWritten } from "./generated.js";

/** @param {number} index */
export const letter = (index) => String.fromCharCode(65 + index);

/** @param {Choice | undefined} choice */
export const listOf = (choice) => [choice ?? []].flat();

/** @param {unknown} a @param {unknown} b */
export const same = (a, b) => JSON.stringify(a) === JSON.stringify(b);

/** What the spellings of one answer share, as in folds.py. @param {string} text @param {Pick<Poll, "kind" | "keeps_commas">} [poll] */
export const fold = (text, poll) => text.replace(/[\uff01-\uff9f]+/g, (text) => text.normalize("NFKD"))
  .replace(/[‘’´]/g, "'").toLowerCase().toUpperCase().toLowerCase().normalize("NFD")
  .replace(/([a-zά-ω])[\u0300-\u0302\u0307\u0327]+|([ei])\u0308|[¡¿\u064b-\u0652\u200b-\u200f\ufe0f]/g, "$1$2")
  .replace(/([a-zß-\u2dff]{2}|[\u3040-\ud7ff])[ !,.?؟।…。]+$|([^ .])[.。]$/g, "$1$2")
  .replace(/^(?!-?[1-9]\d{0,2}(?:,\d{3}|\.000)$)(-?\d+)[.,](\d+)$/, (number, whole, decimals) => {
    if (poll && isTyped(poll)) return `${whole}.${decimals}`.replace(/\.?0*$/, "");
    return poll?.keeps_commas ? number : `${whole}.${decimals}`;
  }).normalize() || text;

/** Every option or answer with its votes, as ballots.py counts them. @param {Poll} poll @returns {Row[]} */
export function rows({ kind, strict, keeps_commas = false, options, counts, _all = counts, _counts = _all }) {
  if (isWritten({ kind })) {
    const groups = new Map();
    const all = Object.entries(_counts).map(([name, votes]) => ({ id: name.slice(1), votes }));
    for (const { id, votes } of all.sort(byVotes)) {
      const key = strict ? id : fold(id, { kind, keeps_commas });
      const row = groups.get(key) ?? { id, mark: "", label: id, votes: 0 };
      row.votes += votes;
      groups.set(key, row);
    }
    return [...groups.values()].sort(byVotes);
  }
  const rating = kind === "rating";
  const labels = rating && options.length < 5 ? [options[0], "", "", "", options[1]] : options;
  return labels.map((label = "", index) => {
    const id = String(rating ? index + 1 : index);
    const mark = rating ? id : letter(index);
    return { id, mark, label: label === mark ? "" : label, votes: _counts[id] ?? 0 };
  });
}

/** @param {{id: string, votes: number}} a @param {typeof a} b */
export const byVotes = (a, b) => b.votes - a.votes || (a.id < b.id ? -1 : 1);

/** @template T @param {T[]} items */
export const mixed = (items) => items.map((item) => ({ item, key: Math.random() })).sort((a, b) => a.key - b.key).map(({ item }) => item);

/** From 0 to 1. @param {Poll} poll @param {Row} row */
export const share = (poll, row) => row.votes / poll.voters / (poll.kind === "ranking" ? poll.options.length : 1) || 0;

/** A choice in words, such as "B · Venus". @param {Poll} poll @param {Choice | undefined} choice */
export function describe(poll, choice) {
  const options = isWritten(poll) ? [] : rows(poll);
  return listOf(choice).map((id, index) => {
    if (poll.targets) return `${poll.options[index]} = ${poll.targets[Number(id)] ?? id}`;
    const row = options.find((row) => row.id === id);
    return row?.label ? `${row.mark} · ${row.label}` : (row?.mark ?? id);
  }).join(", ");
}

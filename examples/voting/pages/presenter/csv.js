// Results as CSV files for spreadsheets: UTF-8 with a byte order mark (or Excel guesses another
// encoding), RFC 4180 quoting and line ends, and no cell that would run as a formula.

import { describe, rows, share } from "../lib/polls.js";

const HEADER = ["Poll", "Question", "Kind", "Status", "Option", "Answer", "Votes", "Percent", "Voters"];

/** A row for each option of each question that was asked. @param {VotingState} state @param {Lesson} lesson */
export function byOption({ polls }, lesson) {
  return table(HEADER, lesson._order.flatMap((id, index) => {
    const poll = polls[id];
    if (!poll) return [];
    const all = rows(poll);
    if (all.length === 0) all.push({ id: "", mark: "", label: "", votes: 0 });
    return all.map((row) => [index + 1, poll.question, poll.kind, poll.status, row.mark, row.label, row.votes, Math.round(100 * share(poll, row)), poll.voters]);
  }));
}

/** A row for each named student. Anonymous polls are left out. @param {VotingState} state @param {Lesson} lesson */
export function byStudent({ polls }, { _order, names, scores }) {
  const named = _order.flatMap((id) => polls[id] ?? []).filter((poll) => poll.named);
  const students = Object.entries(names._of).sort((a, b) => a[1].localeCompare(b[1]));
  return table(
    ["Name", "Points", ...named.map((poll) => poll.question)],
    students.map(([device, name]) => [name, scores._of?.[device]?.points ?? 0, ...named.map((poll) => describe(poll, poll._of?.[device]))]),
  );
}

/** @param {string[]} header @param {(string | number)[][]} lines */
function table(header, lines) {
  return `\uFEFF${[header, ...lines].map((line) => `${line.map(cell).join(",")}\r\n`).join("")}`;
}

/**
 * One cell. A text that begins like a formula gets an apostrophe in front, which spreadsheets
 * take as "this is text": anybody in the room can write an answer, and the teacher opens it.
 *
 * @param {string | number} value
 * @returns {string}
 */
function cell(value) {
  if (typeof value === "number") return String(value);
  const safe = /^[\s\u0000]*[=+\-@\t\r\n\uFF1D\uFF0B\uFF0D\uFF20]/u.test(value) ? `'${value}` : value;
  return /[",\r\n;\t]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

// The page's functions for answers that count only by leniency, and for the forms of numbers.

import { writeNumber } from "/ftweb/answers.js";
import { credit, findRow, hasWrongForm } from "/lib/marks.js";
import { readings } from "/lib/numbers.js";
import { formatRange } from "web/model/ranges";
import { listColumns } from "web/present/bins";
import { acceptAnswer, refuseAnswer } from "web/results/accept-answer";
import { listCountedRounds, listOfferedAnswers } from "web/results/counted-answers";
import { listLenientAnswers } from "web/results/lenient-answers";
import { loadMarkedRun } from "web/results/loading";
import { tallyAnswers, tallyResults } from "web/results/marks";
import { listNearMisses } from "web/results/near-misses";
import { exportNotes } from "../../../../static/src/questions/export/moodle-warnings";
import { loadQuestions } from "../questions.js";

async function loadOffers(runId, id) {
  const run = await loadMarkedRun(runId);
  return { run, ...listOfferedAnswers(listCountedRounds(run, id), tallyResults) };
}

export default {
  /** Returns both lists of Results: each answer, its votes, and whether it is shown as right. */
  async listOffers(runId, id) {
    const { near, lenient } = await loadOffers(runId, id);
    const describe = (row) => [row.id, row.votes, credit(row.round.poll, row.id)];
    return [near.map(describe), lenient.map(describe)];
  },
  /** Presses the buttons beside some answers in those lists, quicker than the screen. */
  async pressOffers(runId, id, answers) {
    const { run, near, lenient } = await loadOffers(runId, id);
    const presses = [...near, ...lenient].filter((row) => answers.includes(row.id));
    await Promise.all(
      presses.map((row) => {
        const [target, isRight] = [{ run, ...row.round }, !!credit(row.round.poll, row.id)];
        return near.includes(row)
          ? acceptAnswer(target, row.id, !isRight)
          : refuseAnswer(target, row.id, isRight);
      }),
    );
  },
  findRow,
  hasWrongForm,
  formatRange,
  listColumns: (poll) => listColumns(poll, [poll]).map((one) => [one.from, one.votes, one.isRight]),
  creditEach: (cases) => cases.map(([poll, answer]) => credit(poll, answer)),
  /** Returns what a phone sends for each text. */
  typeNumerals: (texts, unit) => texts.map((text) => writeNumber(text, readings(text, unit)[0])),
  async listLenient(runId, id) {
    const poll = (await loadMarkedRun(runId)).polls[id];
    const found = listLenientAnswers(poll, tallyResults({ ...poll, strict: true }));
    return found.map((row) => [row.id, row.votes]);
  },
  /** Clicks that are quicker than the screen. */
  async refuse(runId, id, answers, on) {
    const run = await loadMarkedRun(runId);
    const target = { run, id, poll: run.polls[id] };
    await Promise.all(answers.map((answer) => refuseAnswer(target, answer, on)));
  },
  tallyMarked: (poll) => tallyResults(poll).map((row) => [row.id, row.votes, row.right]),
  listCards: (poll) => tallyAnswers(poll).map((row) => [row.id, row.votes]),
  listNearRows: (poll) =>
    listNearMisses(poll, tallyAnswers(poll)).map((row) => [row.id, row.votes]),
  /** Returns the warnings of an export, and its questions as they are read back. */
  async exportAndRead(format, drafts) {
    const { readFiles, WRITERS } = await loadQuestions();
    const bytes = new TextEncoder().encode(WRITERS[format]("Lesson", drafts));
    const [report] = readFiles([{ name: `lesson.${format}`, bytes }]);
    const notes = [...exportNotes(format, drafts), ...report.questions.flatMap((one) => one.notes)];
    return [notes.map(({ code }) => code), report.questions.map(({ draft }) => draft)];
  },
};

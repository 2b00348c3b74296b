// What the buttons of the presenter's page call. The files in calls/ add more, by topic.

import { ask, connection } from "./runtime.js";
import further from "all-calls";
import { sendList } from "web/classes/class-store";
import { hashName } from "web/rules/roll";
import { loadRun, reopenRun } from "web/classes/runs";
import { sealDraft, toDraft } from "web/model/drafts";
import { readRange } from "web/model/ranges";
import { makeKey } from "web/model/keys";
import { takeStep } from "web/model/actions";
import { standings } from "web/present/layout";
import { acceptAnswer } from "web/results/accept-answer";
import { saveCorrection } from "web/results/correction-dialog";
import { loadMarkedRun, loadTerm } from "web/results/loading";
import { tabulateByQuestion, tabulateByStudent } from "web/results/tables";
import { tabulateHardest, tabulateTerm } from "web/results/term";
import { attachConnection, lesson, state } from "web/model/server";

const CALLS = {
  ...further,
  idOf: hashName,
  makeKey,
  sendList,
  take: takeStep,
  readRange,
  seal: (draft, id) => sealDraft(draft, state.value._questions[id]),
  toDraft: (id) => toDraft(state.value._questions[id]),
  /** Clicks that are quicker than the screen. */
  async accept(runId, id, answers, on) {
    const run = await loadMarkedRun(runId);
    const target = { run, id, poll: run.polls[id] };
    await Promise.all(answers.map((answer) => acceptAnswer(target, answer, on)));
  },
  reopen: async (id) => reopenRun(await loadRun(id)),
  podium: () => standings(lesson.value),
  byStudent: async (id) => tabulateByStudent(await loadMarkedRun(id)),
  byQuestion: async (id) => tabulateByQuestion(await loadMarkedRun(id)),
  term: async (name) => tabulateTerm((await loadTerm(name)).term),
  hardest: async (name) => tabulateHardest((await loadTerm(name)).term),
  async correct(id, poll, fields) {
    const [run, form] = [await loadMarkedRun(id), new FormData()];
    for (const [name, value] of fields) form.append(name, value);
    await saveCorrection(run, poll, run.polls[poll], form);
  },
};

async function serveCalls() {
  for (let result = null; ;) {
    const [name, ...given] = await ask({ result });
    result = (await CALLS[name](...given)) ?? null;
  }
}

void attachConnection(connection);
void serveCalls();

// What the buttons of the presenter's page call.

import { ask, connection } from "./runtime.js";
import * as edits from "web/classes/list-edits";
import { editClass, loadClass, sendList } from "web/classes/class-store";
import { hashName } from "web/model/names";
import { loadRun, reopenRun } from "web/classes/runs";
import { sealDraft, toDraft } from "web/model/drafts";
import { readRange } from "web/model/ranges";
import { makeKey } from "web/model/keys";
import { takeStep } from "web/model/actions";
import { standings } from "web/present/layout";
import { acceptAnswer } from "web/results/accept-answer";
import { saveCorrection } from "web/results/correction-dialog";
import { loadMarkedRun } from "web/results/loading";
import { tabulateByQuestion, tabulateByStudent } from "web/results/tables";
import { tabulateHardest, tabulateTerm } from "web/results/term";
import { loadTerm } from "web/results/term-view";
import { attachConnection, lesson, state } from "web/model/server";

async function edit(name, make) {
  const group = await loadClass(name);
  const id = (student) => Object.keys(group.list).find((one) => group.list[one].name === student);
  await editClass(group, make(group.list, id));
}

const CALLS = {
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
  add: (name, names) => edit(name, (list) => edits.addStudents(list, names)),
  rename: (name, one, to) => edit(name, (_, id) => edits.renameStudent(id(one), to)),
  merge: (name, one, into) => edit(name, (_, id) => edits.mergeStudent(id(one), into && id(into))),
  setDeleted: (name, one, on) => edit(name, (list, id) => edits.setDeleted(list, id(one), on)),
  renewCode: (name, one) => edit(name, (list, id) => edits.renewCode(list, id(one))),
  list: async (name) => Object.values((await loadClass(name)).list),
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

void attachConnection(connection);
for (let result = null; ;) {
  const [name, ...given] = await ask({ result });
  result = (await CALLS[name](...given)) ?? null;
}

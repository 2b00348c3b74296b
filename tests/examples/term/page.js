// What the buttons of the presenter's page call.

import { ask, connection } from "./runtime.js";
import * as edits from "web/classes/list-edits";
import { editClass, loadClass, sendList } from "web/classes/class-store";
import { idOf } from "web/model/names";
import { load, reopen } from "web/classes/runs";
import { seal, toDraft } from "web/model/drafts";
import { readRange } from "web/model/ranges";
import { makeKey } from "web/model/keys";
import { take } from "web/model/actions";
import { standings } from "web/present/layout";
import { acceptAnswer } from "web/results/accept-answer";
import { saveCorrection } from "web/results/correction-dialog";
import { loadMarked } from "web/results/loading";
import { byQuestion, byStudent } from "web/results/tables";
import { questionTable, termTable } from "web/results/term";
import { loadTerm } from "web/results/term-view";
import { follow, lesson, state } from "web/model/server";

async function edit(name, make) {
  const group = await loadClass(name);
  const id = (student) => Object.keys(group.list).find((one) => group.list[one].name === student);
  await editClass(group, make(group.list, id));
}

const CALLS = {
  idOf,
  makeKey,
  sendList,
  take,
  readRange,
  seal: (draft, id) => seal(draft, state.value._questions[id]),
  toDraft: (id) => toDraft(state.value._questions[id]),
  /** Clicks that are quicker than the screen. */
  async accept(runId, id, answers, on) {
    const run = await loadMarked(runId);
    const target = { run, id, poll: run.polls[id] };
    await Promise.all(answers.map((answer) => acceptAnswer(target, answer, on)));
  },
  add: (name, names) => edit(name, (list) => edits.add(list, names)),
  rename: (name, one, to) => edit(name, (_, id) => edits.rename(id(one), to)),
  merge: (name, one, into) => edit(name, (_, id) => edits.merge(id(one), into && id(into))),
  setDeleted: (name, one, on) => edit(name, (list, id) => edits.setDeleted(list, id(one), on)),
  renewCode: (name, one) => edit(name, (list, id) => edits.renewCode(list, id(one))),
  list: async (name) => Object.values((await loadClass(name)).list),
  reopen: async (id) => reopen(await load(id)),
  podium: () => standings(lesson.value),
  byStudent: async (id) => byStudent(await loadMarked(id)),
  byQuestion: async (id) => byQuestion(await loadMarked(id)),
  term: async (name) => termTable((await loadTerm(name)).term),
  hardest: async (name) => questionTable((await loadTerm(name)).term),
  async correct(id, poll, fields) {
    const [run, form] = [await loadMarked(id), new FormData()];
    for (const [name, value] of fields) form.append(name, value);
    await saveCorrection(run, poll, run.polls[poll], form);
  },
};

void follow(connection);
for (let result = null; ;) {
  const [name, ...given] = await ask({ result });
  result = (await CALLS[name](...given)) ?? null;
}

// The page's twins of the server's rules, for test_twins.py.

import { credit, findRow, listMarkedRounds, mark } from "/lib/marks.js";
import { fold, rows } from "/lib/polls.js";
import { checkChoice } from "web/rules/ballots";
import { isAnyMoved } from "web/rules/corrections";
import { hasAnsweredEarlier, isAwaited } from "web/rules/earlier";
import { KINDS } from "web/rules/generated";
import { foldName } from "web/rules/matching";
import { listPacedSteps } from "web/rules/paced";
import { cleanText } from "web/rules/questions";
import { attendees, findFreeId, normalizeName } from "web/rules/roll";
import { upgradeRoll } from "web/rules/roll-upgrade";
import { storeSettings } from "web/rules/settings";

const TWINS = {
  attendees: (roll) => Object.fromEntries(attendees(roll).map(({ id, devices }) => [id, devices])),
  checkChoice,
  cleanText,
  credit,
  findFreeId,
  fold,
  foldName,
  hasAnsweredEarlier,
  isAwaited,
  isAnyMoved,
  isOneRow: (poll, one, other) => findRow(poll, one) === findRow(poll, other),
  listMarkedRounds,
  listPacedSteps: (state) => listPacedSteps(state, state.lessons[state.lesson]),
  normalizeName,
  points: (poll, devices) => mark(poll, devices).points,
  rows: (poll) => rows(poll).map(({ id, votes }) => [id, votes]),
  storeSettings,
  upgradeRoll,
};

export default {
  listKinds: () => KINDS,
  callTwin: (name, inputs) => inputs.map((given) => TWINS[name](...given) ?? null),
};

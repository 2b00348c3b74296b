// The table of students by questions in a self-paced lesson. It is for the teacher, so full screen
// does not have it.

import type { VNode } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { isSettled } from "/lib/earlier.js";
import { mark } from "/lib/marks.js";
import { t } from "/lib/words.js";
import { parseRightAnswers } from "../model/corrections";
import { openKey } from "../model/keys";
import { compareNames } from "../model/compare-names";
import type { PollWithId } from "../model/polls";
import { students } from "../model/scene";
import { lesson, send } from "../model/server";
import { describeFlagged } from "../paced/starting";
import { flaggedIds, unsentSteps, pacedQuestions } from "../paced/state";
import { hasAnswered } from "../paced/steps";
import { findEarlierStanding } from "../rules/earlier";
import { Button } from "../ui/controls";
import { useSearch } from "../ui/search";
import { usePages } from "./pager";

const ROWS = 50;

/** Each standing's word. The style sheet has its sign. */
const WORDS = {
  none: "gridNone",
  answered: "answered",
  draft: "gridDraft",
  told: "gridTold",
  anonymous: "gridAnonymous",
  right: "gridRight",
  partly: "gridPartly",
  wrong: "wrong",
};
type Standing = keyof typeof WORDS;

type Row = { id: string; devices: string[] };

function getStanding({ id, poll }: PollWithId, student: Row, marked: boolean): Standing {
  const { devices } = student;
  const earlier = findEarlierStanding(lesson.value.names, student.id, poll.first ?? id);
  if (earlier === "stands") return "answered";
  if (!poll.named) return "anonymous";
  if (earlier === "told" || !hasAnswered(poll, devices)) return earlier ?? "none";
  const credit = marked ? mark(poll, devices).credit : undefined;
  if (credit === undefined) return "answered";
  return credit === 1 ? "right" : credit ? "partly" : "wrong";
}

/** Adds the right answers, if they are wanted. They stay in this page. */
function useKeys(asked: PollWithId[], wanted: boolean): PollWithId[] {
  const [keys, setKeys] = useState(new Map<string | undefined, string>());
  const due = wanted ? asked.map(({ poll }) => poll) : [];
  useEffect(() => {
    const opened = due.map(
      async (poll) => [poll.commitment, await openKey(poll).catch(() => "")] as const,
    );
    void Promise.all(opened).then((more) => setKeys((known) => new Map([...known, ...more])));
  }, [due.map((poll) => poll.commitment).join()]);
  return asked.map(({ id, poll }) => {
    const key = keys.get(poll.commitment);
    return { id, poll: key ? { ...poll, right: parseRightAnswers(key) } : poll };
  });
}

export function PacedGrid(): VNode {
  const [marked, setMarked] = useState(false);
  const asked = useKeys(pacedQuestions.value, marked);
  const all = students.value;
  const sorted = useMemo(
    () =>
      all
        .map(({ id, name, devices, approved }) => ({ id, devices, label: approved ? name : "…" }))
        .sort((a, b) => compareNames(a.label, b.label)),
    [all],
  );
  const [search, found] = useSearch(t("findName"), sorted, ({ label }) => label);
  const [page, pager] = usePages(found, ROWS);
  return (
    <div class="paced-grid">
      <div class="row">
        <label class="switch">
          <input
            type="checkbox"
            data-testid="paced-marks"
            checked={marked}
            onChange={() => setMarked(!marked)}
          />
          {t("gridMarks")}
        </label>
        {search}
        {pager}
      </div>
      <div class="scroller" role="region" tabIndex={0} aria-label={t("gridTitle")}>
        <table data-testid="paced-grid">
          <Head />
          <tbody>
            {page.map(({ id, label, devices }) => (
              <StudentRow
                key={id}
                name={label}
                cells={asked.map((one) => getStanding(one, { id, devices }, marked))}
              />
            ))}
          </tbody>
        </table>
      </div>
      <Notes />
    </div>
  );
}

const Notes = (): VNode => (
  <>
    {flaggedIds.value.length > 0 && <p class="problem">{describeFlagged()}</p>}
    {unsentSteps.value && (
      <Button class="quiet" onPress={() => send("fill_paced")}>
        {t("pacedFill")}
      </Button>
    )}
    <p class="soft small">
      {t(students.value.length > 0 ? "gridPrivate" : "gridEmpty")}{" "}
      {pacedQuestions.value.some(({ poll }) => !poll.named) && t("anonymousLeftOut")}
    </p>
  </>
);

/** Counts today's answers to a question that count, and the earlier ones of those in the grid. */
function countAnswers({ id, poll }: PollWithId): number {
  let answers = poll.voters;
  for (const student of students.value) {
    const earlier = findEarlierStanding(lesson.value.names, student.id, poll.first ?? id);
    if (isSettled(earlier))
      answers += Number(earlier === "stands") - Number(hasAnswered(poll, student.devices));
  }
  return answers;
}

const Head = (): VNode => (
  <thead>
    <tr>
      <th scope="col">{t("students")}</th>
      {pacedQuestions.value.map(({ id, poll, number }) => (
        <th key={id} scope="col" title={poll.question}>
          {number}
        </th>
      ))}
    </tr>
    <tr class="soft">
      <th scope="row">{t("answered")}</th>
      {pacedQuestions.value.map((one) => (
        <td key={one.id}>{countAnswers(one)}</td>
      ))}
    </tr>
  </thead>
);

/** One student's row. A vote redraws only its own. */
function StudentRow({ name, cells }: { name: string; cells: Standing[] }): VNode {
  return useMemo(() => {
    const named = cells.filter((cell) => cell !== "anonymous" && cell !== "told");
    const done = named.filter((cell) => cell !== "none" && cell !== "draft");
    return (
      <tr data-testid="paced-student">
        <th scope="row">
          <span>
            <bdi>{name}</bdi>{" "}
            {named.length > 0 && <small class="soft">{`${done.length}/${named.length}`}</small>}
          </span>
        </th>
        {cells.map((cell) => (
          <td data-standing={cell} aria-label={t(WORDS[cell])} />
        ))}
      </tr>
    );
  }, [name, cells.join()]);
}

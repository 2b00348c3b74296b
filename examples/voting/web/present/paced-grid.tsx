// The table of students by questions in a self-paced lesson. It is for the teacher, so full screen
// does not have it.

import type { VNode } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { mark } from "/lib/marks.js";
import { t } from "/lib/words.js";
import { parseRightAnswers } from "../model/corrections";
import { openKey } from "../model/keys";
import { compareNames } from "../model/compare-names";
import type { PollWithId } from "../model/polls";
import { students } from "../model/scene";
import { send } from "../model/server";
import { describeFlagged } from "../paced/starting";
import { flaggedIds, unsentSteps, pacedQuestions, wasAnswered } from "../paced/state";
import { hasAnswered } from "../paced/steps";
import { Button } from "../ui/controls";
import { useSearch } from "../ui/search";
import { usePages } from "./pager";

const ROWS = 50;

/** Each standing's word. The style sheet has its sign. */
const WORDS = {
  none: "gridNone",
  answered: "answered",
  anonymous: "gridAnonymous",
  right: "gridRight",
  partly: "gridPartly",
  wrong: "wrong",
};
type Standing = keyof typeof WORDS;

function getStanding(poll: Poll, devices: string[], marked: boolean): Standing {
  if (!poll.named) return "anonymous";
  if (!hasAnswered(poll, devices)) return "none";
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
                cells={asked.map((one) =>
                  wasAnswered(one, id) ? "answered" : getStanding(one.poll, devices, marked),
                )}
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

/** Counts today's answers to a question, and the earlier ones of the students in the grid. */
const countAnswers = (one: PollWithId): number =>
  one.poll.voters + students.value.filter(({ id }) => wasAnswered(one, id)).length;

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
    const named = cells.filter((cell) => cell !== "anonymous");
    const done = named.filter((cell) => cell !== "none");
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

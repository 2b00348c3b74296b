// Lists every written answer, to approve or hide: those of the question on the screen, and the
// questions from the class that stay open. It starts closed, since the projector may be on.

import { computed, useComputed } from "@preact/signals";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { listWrittenAnswers } from "../model/polls";
import type { WrittenAnswer } from "../model/polls";
import { currentId, inbox, keptOpenId } from "../model/scene";
import { sendInRun, state } from "../model/server";
import { pacedInboxes } from "../paced/state";
import { isWritten } from "../rules/generated";
import { Button } from "../ui/controls";
import { SHORT_LIST, useSearch } from "../ui/search";

type Entry = WrittenAnswer & { id: string };

const FILTERS = {
  all: "filterAll",
  waiting: "filterWaiting",
  shown: "filterShown",
  hidden: "filterHidden",
};

const onScreen = computed(() => {
  const poll = state.value.polls[currentId.value ?? ""];
  return poll && isWritten(poll) ? poll : undefined;
});

const groups = computed(() => [
  ...(onScreen.value ? [{ id: currentId.value ?? "", poll: onScreen.value }] : []),
  ...(inbox.value ? [{ id: keptOpenId.value ?? "", poll: inbox.value }] : []),
  ...pacedInboxes.value,
]);

const entries = computed(() =>
  groups.value.flatMap(({ id, poll }) =>
    Array.from(listWrittenAnswers(poll), (one) => ({ ...one, id })),
  ),
);

const moderateAnswer = (id: string, answer: string, show: boolean): Promise<unknown> =>
  sendInRun("moderate", { poll_id: id, answer, show });

export function Moderation(): VNode {
  const [open, setOpen] = useState(false);
  const first = groups.value[0]?.id;
  const shown = entries.value.filter(({ standing }) => standing === "shown");
  return (
    <details
      id="review"
      data-testid="review"
      hidden={!first}
      onToggle={(event) => setOpen(event.currentTarget.open)}
    >
      <summary>{t("review", shown.length, entries.value.length)}</summary>
      {/* The key drops a filter that would hide the next question's answers. */}
      {open && <AnswerLists key={first} />}
    </details>
  );
}

function AnswerLists(): VNode {
  const [search, found] = useSearch(t("findAnswer"), entries.value, ({ answer }) => answer);
  const [filter, setFilter] = useState("all");
  // New answers go to the end, so that no button moves under the pointer.
  const [places] = useState(() => new Map<string, number>());
  for (const { id, folded } of entries.value)
    if (!places.has(id + folded)) places.set(id + folded, places.size);
  const placeOf = ({ id, folded }: Entry): number => places.get(id + folded) ?? 0;
  const listed = found
    .filter(({ standing }) => filter === "all" || filter === standing)
    .sort((a, b) => placeOf(a) - placeOf(b));
  const waiting = listed.filter(({ standing }) => standing === "waiting");
  const few = entries.value.length <= SHORT_LIST && filter === "all";

  async function approveAll(): Promise<void> {
    // oxlint-disable-next-line no-await-in-loop -- hundreds at once would hold up the votes
    for (const { id, answer } of waiting) await moderateAnswer(id, answer, true);
  }

  return (
    <>
      <div class="review-tools">
        {search}
        <select
          class="field"
          aria-label={t("filterAnswers")}
          hidden={few}
          onChange={(event) => setFilter(event.currentTarget.value)}
        >
          {Object.entries(FILTERS).map(([value, word]) => (
            <option value={value}>{t(word)}</option>
          ))}
        </select>
        <Button data-testid="approve-all" hidden={few || waiting.length === 0} onPress={approveAll}>
          {t("approveAll", waiting.length)}
        </Button>
      </div>
      {groups.value.map(({ id, poll }) => (
        <div key={id}>
          {(inbox.value || poll !== onScreen.value) && <h3 dir="auto">{poll.question}</h3>}
          <ul class="entries scroller">
            {listed
              .filter((entry) => entry.id === id)
              .map((entry) => (
                <AnswerLine key={entry.folded} {...entry} kind={poll.kind} />
              ))}
          </ul>
        </div>
      ))}
    </>
  );
}

function AnswerLine({ id, folded, answer, standing, kind }: Entry & { kind: Kind }): VNode {
  const answered = useComputed(() => !!state.value.polls[id]?.answered?.includes(folded)).value;
  const label = t(standing === "shown" ? "hide" : "show");
  return (
    <li data-standing={standing}>
      <span dir="auto">{answer}</span>
      {kind === "questions" && standing === "shown" && (
        <Button
          class="quiet small"
          aria-label={`${t("reviewAnswered")}: ${answer}`}
          aria-pressed={answered}
          onPress={() => sendInRun("mark_answered", { poll_id: id, answer, answered: !answered })}
        >
          {answered && "✓ "}
          {t("reviewAnswered")}
        </Button>
      )}
      {standing === "waiting" && (
        <Button
          class="quiet small"
          aria-label={`${t("hide")}: ${answer}`}
          onPress={() => moderateAnswer(id, answer, false)}
        >
          {t("hide")}
        </Button>
      )}
      <Button
        aria-label={`${label}: ${answer}`}
        onPress={() => moderateAnswer(id, answer, standing !== "shown")}
      >
        {label}
      </Button>
    </li>
  );
}

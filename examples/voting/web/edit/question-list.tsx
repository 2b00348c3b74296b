// The questions and slides of the lesson that the teacher looks at. A vote changes one text here.

import { computed, useComputed } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { t } from "/lib/words.js";
import { askAfter, awaitingSlide } from "../authoring/after-slide";
import { deleteQuestion } from "../authoring/deleting";
import { opened, openQuestion } from "../authoring/editor";
import { toStage } from "../authoring/saving";
import { bringClass } from "../handover/handover";
import { flags } from "../model/flags";
import { isLive, opening, questionsOf, votesIn } from "../model/lessons";
import { viewedId } from "../model/place";
import { send, state } from "../model/server";
import type { Page } from "../slides/decks";
import { Sheet } from "../slides/pdf-page";
import { Button } from "../ui/controls";
import { dialog } from "../ui/dialog";
import { Rich } from "../ui/text";

const idsOf = (lesson: string): string[] => questionsOf(state.value, lesson).map(([id]) => id);

/** As one text, which stays the same from vote to vote. */
const listed = computed(() => idsOf(viewedId.value).join(" "));

async function move(poll_id: string, lesson: string, step: 1 | -1): Promise<void> {
  const ids = idsOf(lesson);
  const other = ids[ids.indexOf(poll_id) + step];
  const order = state.value.lessons[lesson]?._order;
  if (other) await send("move_poll", { poll_id, to: order?.indexOf(other) });
}

async function project(poll_id: string, lesson: string): Promise<void> {
  if (!(await bringClass(lesson))) return;
  // A page has no voting to start, so Next should lead on from it.
  await send(state.value._questions[poll_id]?.page ? "open_poll" : "select_poll", { poll_id });
  toStage();
}

export function Questions(): VNode {
  // An element that is moved loses the focus.
  const focused = document.activeElement?.closest<HTMLElement>("#polls button");
  useLayoutEffect(() => {
    if (document.activeElement === document.body) focused?.focus({ preventScroll: true });
  });
  if (!listed.value) return <p class="soft small">{t("emptyLessonHint")}</p>;
  let number = 0;
  return (
    <ol id="polls" class="polls">
      {listed.value.split(" ").map((id) => {
        const page = state.peek()._questions[id]?.page;
        if (page) return <Thumbnail key={id} id={id} lesson={viewedId.value} page={page} />;
        return <Item key={id} id={id} lesson={viewedId.value} number={++number} />;
      })}
    </ol>
  );
}

const toolOf = (name: string) => (label: string) => ({
  class: "tool",
  title: label,
  "aria-label": `${label}: ${name}`,
});

function Thumbnail({ id, lesson, page }: { id: string; lesson: string; page: Page }): VNode {
  const live = useComputed(() => isLive(state.value, id)).value;
  const awaits = useComputed(() => awaitingSlide.value === id).value;
  const tool = toolOf(t("slideNumber", page.number));
  const enlarge = () => dialog(<Sheet page={page} look="large" />);
  return (
    <>
      <li class="thumbnail" data-testid="thumbnail" aria-current={live || undefined}>
        <Button {...tool(t("enlargeSlide"))} class="miniature" onPress={enlarge}>
          <Sheet page={page} look="thumbnail" />
          <small>{page.number}</small>
        </Button>
        <Button
          {...tool(t("toProjector"))}
          data-testid="select-poll"
          onPress={() => project(id, lesson)}
        />
        <Button
          {...tool(t("askAfter"))}
          data-testid="ask-after"
          onPress={() => askAfter(id, lesson)}
        >
          +
        </Button>
        <Delete id={id} lesson={lesson} tool={tool} />
      </li>
      {awaits && (
        <li class="small" data-opened>
          {t("goesHere")}
        </li>
      )}
    </>
  );
}

type DeleteProps = { id: string; lesson: string; tool: ReturnType<typeof toolOf> };

const Delete = ({ id, lesson, tool }: DeleteProps): VNode => (
  <Button
    {...tool(t("delete"))}
    data-testid="delete-poll"
    onPress={() => deleteQuestion(id, lesson)}
  >
    ×
  </Button>
);

function standingOf(id: string, lesson: string): string {
  const { kind, commitment, weight = 1 } = state.value._questions[id] ?? {};
  const votes = votesIn(state.value, lesson, id);
  const asked = votes > 0 || (id in state.value.polls && kind !== "slide");
  const what = asked ? t("votes", votes) : t(commitment ? "quizKind" : `${kind}Kind`);
  return weight === 1 ? what : `${what} · ${weight ? `×${weight}` : t("notMarked")}`;
}

function Item({ id, lesson, number }: { id: string; lesson: string; number: number }): VNode {
  const text = useComputed(() => state.value._questions[id]?.question ?? "").value;
  const live = useComputed(() => isLive(state.value, id)).value;
  const standing = useComputed(() => standingOf(id, lesson));
  const [name, flag] = [opening(text), flags.value[id]];
  const tool = toolOf(name);
  return (
    <li aria-current={live || undefined} data-opened={opened.value.id === id || undefined}>
      <Button
        class="opening"
        data-testid="edit-poll"
        title={t("edit")}
        onPress={() => openQuestion(id, lesson)}
      >
        <Rich text={name} />
      </Button>
      <span class="soft small">
        <span data-testid="flag" role="img" hidden={!flag} title={flag} aria-label={flag}>
          {"⚠ "}
        </span>
        {number} · {standing}
      </span>
      <Button
        {...tool(t("toProjector"))}
        data-testid="select-poll"
        onPress={() => project(id, lesson)}
      >
        {/* Scripts find a question's button by its text. */}
        <span class="unseen">{text}</span>
      </Button>
      <Button {...tool(t("up"))} data-testid="up-poll" onPress={() => move(id, lesson, -1)}>
        ↑
      </Button>
      <Button {...tool(t("down"))} data-testid="down-poll" onPress={() => move(id, lesson, 1)}>
        ↓
      </Button>
      <Delete id={id} lesson={lesson} tool={tool} />
    </li>
  );
}

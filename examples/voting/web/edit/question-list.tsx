// Lists the questions and slides of the lesson that the teacher looks at. A vote changes one text
// here.

import { computed, useComputed } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { t } from "/lib/words.js";
import { offerQuestionAfter, awaitingSlide } from "../authoring/after-slide";
import { deleteQuestion } from "../authoring/deleting";
import { openedDraft, openQuestion } from "../authoring/editor";
import { goToStage } from "../authoring/saving";
import { prepareClassFor } from "../handover/handover";
import { flags } from "../model/flags";
import { isLive, abbreviateQuestion, listQuestions, countVotes } from "../model/lessons";
import { viewedLessonId } from "../model/place";
import { send, sendInRun, state } from "../model/server";
import type { Page } from "../slides/decks";
import { PdfPage } from "../slides/pdf-page";
import { Button } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { RichText } from "../ui/text";

const listQuestionIds = (lesson: string): string[] =>
  listQuestions(state.value, lesson).map(([id]) => id);

/** The ids as one text, which stays the same from vote to vote. */
const listedIds = computed(() => listQuestionIds(viewedLessonId.value).join(" "));

async function moveQuestion(poll_id: string, lesson: string, step: 1 | -1): Promise<void> {
  const ids = listQuestionIds(lesson);
  const other = ids[ids.indexOf(poll_id) + step];
  const order = state.value.lessons[lesson]?._order;
  if (other) await send("move_poll", { poll_id, to: order?.indexOf(other) });
}

async function showOnProjector(poll_id: string, lesson: string): Promise<void> {
  if (!(await prepareClassFor(lesson))) return;
  // A page has no voting to start, so Next should lead on from it.
  await sendInRun(state.value._questions[poll_id]?.page ? "open_poll" : "select_poll", { poll_id });
  goToStage();
}

export function QuestionList(): VNode {
  // An element that is moved loses the focus.
  const focused = document.activeElement?.closest<HTMLElement>("#polls button");
  useLayoutEffect(() => {
    if (document.activeElement === document.body) focused?.focus({ preventScroll: true });
  });
  if (!listedIds.value) return <p class="soft small">{t("emptyLessonHint")}</p>;
  let number = 0;
  return (
    <ol id="polls" class="polls">
      {listedIds.value.split(" ").map((id) => {
        const page = state.peek()._questions[id]?.page;
        if (page) return <Thumbnail key={id} id={id} lesson={viewedLessonId.value} page={page} />;
        return <QuestionItem key={id} id={id} lesson={viewedLessonId.value} number={++number} />;
      })}
    </ol>
  );
}

const makeToolProps = (name: string) => (label: string) => ({
  class: "tool",
  title: label,
  "aria-label": `${label}: ${name}`,
});

function Thumbnail({ id, lesson, page }: { id: string; lesson: string; page: Page }): VNode {
  const live = useComputed(() => isLive(state.value, id)).value;
  const awaits = useComputed(() => awaitingSlide.value === id).value;
  const tool = makeToolProps(t("slideNumber", page.number));
  const enlarge = () => showDialog(<PdfPage page={page} look="large" />);
  return (
    <>
      <li class="thumbnail" data-testid="thumbnail" aria-current={live || undefined}>
        <Button {...tool(t("enlargeSlide"))} class="miniature" onPress={enlarge}>
          <PdfPage page={page} look="thumbnail" />
          <small>{page.number}</small>
        </Button>
        <Button
          {...tool(t("toProjector"))}
          data-testid="select-poll"
          onPress={() => showOnProjector(id, lesson)}
        />
        <Button
          {...tool(t("askAfter"))}
          data-testid="ask-after"
          onPress={() => offerQuestionAfter(id, lesson)}
        >
          +
        </Button>
        <DeleteButton id={id} lesson={lesson} tool={tool} />
      </li>
      {awaits && (
        <li class="small" data-opened>
          {t("goesHere")}
        </li>
      )}
    </>
  );
}

type DeleteProps = { id: string; lesson: string; tool: ReturnType<typeof makeToolProps> };

const DeleteButton = ({ id, lesson, tool }: DeleteProps): VNode => (
  <Button
    {...tool(t("delete"))}
    data-testid="delete-poll"
    onPress={() => deleteQuestion(id, lesson)}
  >
    ×
  </Button>
);

function describeQuestionStatus(id: string, lesson: string): string {
  const { kind, commitment, weight = 1 } = state.value._questions[id] ?? {};
  const votes = countVotes(state.value, lesson, id);
  const asked = votes > 0 || (id in state.value.polls && kind !== "slide");
  const what = asked ? t("votes", votes) : t(commitment ? "quizKind" : `${kind}Kind`);
  return weight === 1 ? what : `${what} · ${weight ? `×${weight}` : t("notMarked")}`;
}

function QuestionItem({
  id,
  lesson,
  number,
}: {
  id: string;
  lesson: string;
  number: number;
}): VNode {
  const text = useComputed(() => state.value._questions[id]?.question ?? "").value;
  const live = useComputed(() => isLive(state.value, id)).value;
  const standing = useComputed(() => describeQuestionStatus(id, lesson));
  const [name, flag] = [abbreviateQuestion(text), flags.value[id]];
  const tool = makeToolProps(name);
  return (
    <li aria-current={live || undefined} data-opened={openedDraft.value.id === id || undefined}>
      <Button
        class="opening"
        data-testid="edit-poll"
        title={t("edit")}
        onPress={() => openQuestion(id, lesson)}
      >
        <RichText text={name} />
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
        onPress={() => showOnProjector(id, lesson)}
      />
      <Button {...tool(t("up"))} data-testid="up-poll" onPress={() => moveQuestion(id, lesson, -1)}>
        ↑
      </Button>
      <Button
        {...tool(t("down"))}
        data-testid="down-poll"
        onPress={() => moveQuestion(id, lesson, 1)}
      >
        ↓
      </Button>
      <DeleteButton id={id} lesson={lesson} tool={tool} />
    </li>
  );
}

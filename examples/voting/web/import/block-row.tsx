// Shows a block of a file's lines beside the question that it became.

import { useComputed, useSignal } from "@preact/signals";
import type { Signal } from "@preact/signals";
import type { ComponentChildren, VNode } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Accounted } from "/ftweb/questions.js";
import { readEntry } from "/lib/marks.js";
import { explain, t } from "/lib/words.js";
import { deleteQuestion } from "../authoring/deleting";
import { openQuestion } from "../authoring/editor";
import { toDraft } from "../model/drafts";
import { isQuiz } from "../model/fields";
import { getFlagParts } from "../model/flags";
import { findGiveaway } from "../model/giveaway";
import { getLessonTitle } from "../model/lessons";
import { state } from "../model/server";
import { isChoice, isTyped } from "../rules/generated";
import { Picture } from "../slides/picture";
import { Button, Problems, Switch } from "../ui/controls";
import { RichText } from "../ui/text";
import type { ImportOutcome } from "./add-lessons";
import {
  changeBlock,
  confirmFlags,
  findLessonId,
  makeQuestion,
  rereadBlock,
  getStoredQuestion,
  setOptionRight,
} from "./block-edits";
import { getBlockText } from "./blocks";
import type { Block } from "./blocks";
import { addLineNumbers } from "./report";

/**
 * How much of a block is shown. A line may hold a whole picture, and a damaged file may be one
 * block.
 */
const SHOWN = { chars: 2000, lines: 200 };

/** A block to review. Without an outcome, as after a reload, there is only the question. */
export interface ReviewRow {
  block: Block;
  outcome?: ImportOutcome;
}

interface BlockRowProps extends ReviewRow {
  named: boolean;
  /** The facts about the file that the teacher is checking question by question. */
  facts: string[];
  /** It stands for its shape, and is only to be looked at. */
  isSample?: boolean;
  /** The lines of no question to show with its own. */
  unused?: Accounted[] | undefined;
  /** The buttons for all questions of its shape. */
  children?: ComponentChildren;
}

export function BlockRow(props: BlockRowProps): VNode {
  const { block, outcome, named, facts, isSample = false } = props;
  const element = useRef<HTMLLIElement>(null);
  const editing = useSignal(!isSample && block.typed !== undefined);
  const id = useSignal(block.id ?? "");
  useLayoutEffect(() => void (id.value = block.id ?? ""), [block.id]);
  const stored = useComputed(() => getStoredQuestion({ id: id.value })).value;
  const flag = useShownFlag(id, facts);
  const lesson = useComputed(() => getLessonTitle(state.value.lessons[findLessonId(id.value)]));
  const { format = "", file } = outcome?.report ?? {};
  const standing = stored ? t(`${stored.kind}Kind`) : t("reviewDeleted");
  const save = (changed: Parameters<typeof changeBlock>[1]) =>
    changeBlock(block, changed).then(() => (id.value = block.id ?? ""));
  const hasLines = outcome && block.lines.length > 0;

  return (
    <li
      class="source-block"
      data-testid={isSample ? "sample" : "block"}
      data-fate={flag ? "flagged" : block.fate}
      tabIndex={-1}
      ref={element}
    >
      <Problems>
        <p class="block-why">
          {named && <bdi>{file}: </bdi>}
          <BlockReason block={block} format={format} standing={flag || standing} />
          {stored && outcome?.lessons[1] && (
            <>
              {" "}
              · <bdi class="soft">{lesson}</bdi>
            </>
          )}
        </p>
        {!isSample && <KeyRemark block={block} />}
        <div class="block-sides">
          {editing.value ? <SourceEditor block={block} /> : hasLines && <SourceLines {...props} />}
          {stored && <StoredQuestion stored={stored} save={isSample ? undefined : save} />}
        </div>
        {!isSample && (
          <BlockButtons
            {...props}
            id={id.value}
            isFlagged={!!flag}
            editing={editing}
            onLeave={() => element.current?.focus({ preventScroll: true })}
          />
        )}
        {props.children}
      </Problems>
    </li>
  );
}

interface BlockButtonsProps extends BlockRowProps {
  id: string;
  isFlagged: boolean;
  editing: Signal<boolean>;
  /** Called before a button that has the focus goes. */
  onLeave: () => void;
}

function BlockButtons(props: BlockButtonsProps): VNode {
  const { block, outcome, facts, id, isFlagged, editing, onLeave } = props;
  const { format = "", table } = outcome?.report ?? {};
  const stored = useComputed(() => state.value._questions).value[id];
  const hasLines = outcome && block.lines.length > 0;
  const isText = !(table || /XML|QTI/.test(format)) || block.original;
  const text = () => (table ? getBlockText(block).replace(/ \| /g, "\n") : getBlockText(block));
  const edit = (typed?: string) => {
    block.typed = typed;
    editing.value = typed !== undefined;
  };
  const leaving = (work: () => unknown) => () => {
    onLeave();
    return work();
  };
  if (outcome && editing.value)
    return (
      <div class="row" key="editing">
        <Button
          data-testid="read-again"
          onPress={() => rereadBlock(outcome, block, block.typed ?? "")}
        >
          {t("reviewRead")}
        </Button>
        <Button class="quiet" onPress={leaving(edit)}>
          {t("cancel")}
        </Button>
      </div>
    );
  return (
    <div class="row" key="looking">
      {isFlagged && (
        <Button
          data-testid="confirm-flag"
          onPress={leaving(() => confirmFlags([id], { own: true, facts }))}
        >
          {t("reviewConfirm")}
        </Button>
      )}
      {hasLines && (isText || !stored) && (
        <Button class="quiet" data-testid="edit-lines" onPress={() => edit(text())}>
          {t("reviewLines")}
        </Button>
      )}
      {hasLines && !stored && (
        <Button
          class="quiet"
          data-testid="make-question"
          onPress={() => makeQuestion(outcome, block, text())}
        >
          {t("reviewMake")}
        </Button>
      )}
      {stored && <QuestionButtons {...props} question={stored.question} />}
    </div>
  );
}

const QuestionButtons = ({
  block,
  id,
  question,
  onLeave,
}: BlockButtonsProps & { question: string }): VNode => (
  <>
    <Button
      class="quiet"
      data-testid={block.why ? "mend" : "open-block"}
      onPress={() => openQuestion(id, findLessonId(id))}
    >
      {t("reviewOpen")}
      {/* A screen reader tells the buttons apart by their questions. */}
      <span class="unseen">: {question}</span>
    </Button>
    <Button
      class="quiet"
      data-testid="delete-block"
      onPress={() => deleteQuestion(id, findLessonId(id)).then(onLeave)}
    >
      {t("delete")}
    </Button>
  </>
);

/** Returns a question's own doubt, and those of the `facts` that it still waits for. */
function useShownFlag(id: Signal<string>, facts: string[]): string {
  const parts = useComputed(() => getFlagParts(id.value)).value;
  const waits = parts.facts.some((fact) => facts.includes(fact));
  return parts.own || (waits ? t("flagUnknown") : "");
}

const KeyRemark = ({ block: { remark } }: { block: Block }): VNode | null =>
  remark ? (
    <p class="small" data-testid="key-remark">
      {remark}
    </p>
  ) : null;

/** Says where a block stands and what became of it. `standing` describes its question. */
function BlockReason(props: { block: Block; format: string; standing: string }): VNode {
  const { block, format, standing } = props;
  const why = block.id ? standing : block.why || t(`fate_${block.fate}`);
  const file = block.lines[0]?.file;
  return (
    <>
      {file && <bdi>{file}: </bdi>}
      {file ? why : addLineNumbers(format, block.doubted ?? block.line, why)}
    </>
  );
}

function SourceLines({ block, isSample, unused = [] }: BlockRowProps): VNode {
  // Lines that were edited have new numbers, and so are not sorted.
  const [above, below] = [true, false].map((isAbove) =>
    [...(block.shared ?? []), ...unused]
      .filter(({ line }) => line < block.line === isAbove)
      .sort((a, b) => a.line - b.line),
  );
  const lines = [above ?? [], block.lines, below ?? []].flat();
  if (!block.original) lines.sort((a, b) => a.line - b.line);
  return (
    <div class="block-lines" data-testid={isSample ? "sample-source" : "source"} dir="auto">
      {lines.slice(0, SHOWN.lines).map(({ line, text, fate }) => (
        <p data-line={line}>
          <span>{text.length > SHOWN.chars ? `${text.slice(0, SHOWN.chars)}…` : text}</span>
          {fate === "unused" && unused.length > 0 && (
            <small data-testid="unused-line">{t("fate_unused")}</small>
          )}
          {fate === "frame" && unused.length > 0 && <small>{t("fate_frame")}</small>}
        </p>
      ))}
      {lines.length > SHOWN.lines && t("readMore", lines.length - SHOWN.lines)}
    </div>
  );
}

function SourceEditor({ block }: { block: Block }): VNode {
  const field = useRef<HTMLTextAreaElement>(null);
  useLayoutEffect(() => field.current?.focus({ preventScroll: true }), []);
  return (
    <label class="small">
      <textarea
        class="field"
        data-testid="lines"
        dir="auto"
        rows={Math.min(Math.max(block.lines.length + 2, 5), 16)}
        ref={field}
        value={block.typed}
        onInput={(event) => (block.typed = event.currentTarget.value)}
      />
      {t("reviewHow")}
    </label>
  );
}

interface ResultProps {
  stored: Question;
  /** Without it, the right options cannot be changed. */
  save: ((changed: (draft: Draft) => Draft) => unknown) | undefined;
}

/** Shows the question as the server has it, whoever has changed it. */
function StoredQuestion({ stored, save }: ResultProps): VNode {
  const { picture, ...rest } = stored;
  const [opened, setOpened] = useState<Draft | string>("");
  useLayoutEffect(() => {
    let wanted = true;
    void toDraft(rest)
      .catch(explain)
      .then((now) => wanted && setOpened(now));
    return () => (wanted = false);
  }, [stored]);
  if (typeof opened === "string") return <p>{opened}</p>;
  const { question, accepted = [], distractors = [], unit = "", explanation } = opened;
  const facts = [
    [t("picture"), picture?.alt],
    [t("role_right"), accepted.length > 0 && `${accepted.map(readEntry).join(" | ")} ${unit}`],
    [t("role_wrong"), distractors.join(" | ")],
    [t("role_explanation"), explanation],
  ];
  return (
    <div class="block-result" data-testid={save ? "result" : "sample-result"}>
      <b>
        <RichText text={question} />
      </b>
      {picture && <Picture key={picture.id} picture={picture} source={undefined} />}
      <StoredOptions draft={opened} save={save} />
      <p class="soft small">{describeMarking(opened)}</p>
      {facts.map(
        ([name, text]) =>
          text && (
            <p class="small">
              <span class="soft">{name}:</span> <RichText text={text} />
            </p>
          ),
      )}
    </div>
  );
}

function describeMarking(draft: Draft): string {
  const { kind, shuffled, strict } = draft;
  const canHaveKey = isChoice(draft) || isTyped(draft);
  const giveaway = strict && findGiveaway(draft);
  const because = kind === "number" ? "strictNumberBecause" : "strictBecause";
  const remarks = [
    canHaveKey && !isQuiz(draft) && t("sampleNoKey"),
    kind === "ordering" && t("sampleOrder"),
    shuffled && t("reviewShuffled"),
    strict && t("sampleStrict"),
    giveaway && t(because, giveaway),
  ];
  return remarks.filter(Boolean).join(" ");
}

const StoredOptions = ({ draft, save }: { draft: Draft; save: ResultProps["save"] }): VNode => (
  <>
    {draft.options.map(({ text, right, match }, at) =>
      isChoice(draft) && save ? (
        <Switch
          on={right}
          data-testid="tick-right"
          onSwitch={(on) => save((now) => setOptionRight(now, text, on))}
        >
          <RichText text={text} />
        </Switch>
      ) : (
        <p class="block-option" data-right={right || undefined}>
          {right ? (
            <span role="img" aria-label={t("role_right")}>
              ✓
            </span>
          ) : (
            <span class="soft">{isChoice(draft) ? "○" : `${at + 1}.`}</span>
          )}
          <RichText text={text} />
          {match && (
            <>
              ↔ <RichText text={match} />
            </>
          )}
        </p>
      ),
    )}
  </>
);

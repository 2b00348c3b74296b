// The buttons that act on all questions of a shape, and the note of what they have done.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { Button, Problems } from "../ui/controls";
import { RichText } from "../ui/text";
import type { ReviewRow } from "./block-row";
import { correctRows, leaveOutRows, listCorrections, shapeEdits, undoEdit } from "./shape-edits";
import type { ShapeEdit } from "./shape-edits";

const HANDLES = {
  written: "shape-written",
  options: "shape-cut-options",
  first: "shape-first-line",
  last: "shape-last-line",
};

interface ShapeActionsProps {
  rows: ReviewRow[];
  /** Its question is in doubt, and so has buttons of its own. */
  hasOwnButtons: boolean;
  onShow: () => void;
  /** Called after an action, which may have taken the focused button away. */
  onDone: () => void;
}

export function ShapeActions({ rows, hasOwnButtons, onShow, onDone }: ShapeActionsProps): VNode {
  const isCovered = hasOwnButtons && rows.length === 1;
  return (
    <div class="row shape-actions" data-testid="shape">
      <b data-testid="shape-count">{t("shapeCount", rows.length)}</b>
      {!isCovered && (
        <Button class="quiet" data-testid="shape-show" onPress={onShow}>
          {t("shapeShow", rows.length)}
        </Button>
      )}
      {listCorrections(rows).map(([correction, some]) => (
        <Button
          key={correction}
          class="quiet"
          data-testid={HANDLES[correction]}
          onPress={() => correctRows(some, correction).then(onDone)}
        >
          {t(`shape_${correction}`, some.length)}
        </Button>
      ))}
      {!isCovered && (
        <Button
          class="quiet"
          data-testid="shape-leave-out"
          onPress={() => leaveOutRows(rows).then(onDone)}
        >
          {t("shapeLeave", rows.length)}
        </Button>
      )}
    </div>
  );
}

const TakenTexts = ({ word, texts }: { word: string; texts: string[] }): VNode | null =>
  texts.length > 0 ? (
    <p>
      <span class="soft">{t(word)}:</span> <RichText text={texts.join("\n")} />
    </p>
  ) : null;

/** Shows what each question has kept, beside what it has lost. */
const EditResults = ({ edit: { results, summary } }: { edit: ShapeEdit }): VNode | null =>
  results.length > 0 ? (
    <ul class="scroller small" tabIndex={0} aria-label={summary} aria-live="off">
      {results.map(({ left, moved, dropped }) => (
        <li class="block-sides" data-testid="shape-result">
          <b>
            <RichText text={left.join("\n")} />
          </b>
          <TakenTexts word="shapeMoved" texts={moved} />
          <TakenTexts word="shapeDropped" texts={dropped} />
        </li>
      ))}
    </ul>
  ) : null;

/** Says what the latest action on these rows has done, and offers to undo it. */
export function ShapeEditNote(props: { rows: ReviewRow[]; onDone: () => void }): VNode {
  const outcomes = new Set(props.rows.map(({ outcome }) => outcome));
  const edit = shapeEdits.value.find(({ outcome }) => outcomes.has(outcome));
  return (
    <div class="shape-edit" role="status" data-testid="shape-edit">
      <Problems>
        {edit && (
          <>
            <div class="row">
              <span>{edit.summary}</span>
              {edit.problem && <span class="problem">{edit.problem}</span>}
              {edit.undoSteps.length > 0 && (
                <Button
                  class="quiet"
                  data-testid="shape-undo"
                  onPress={() => undoEdit(edit).finally(props.onDone)}
                >
                  {t("undoCorrection")}
                </Button>
              )}
            </div>
            <EditResults edit={edit} />
          </>
        )}
      </Problems>
    </div>
  );
}

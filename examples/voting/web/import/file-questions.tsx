// Asks once about what holds for a whole file, such as "a star marks the right answer".

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { getFlagParts } from "../model/flags";
import { Button, Problems } from "../ui/controls";
import { confirmFlags, shuffleBlocks } from "./block-edits";
import type { ReviewRow } from "./block-row";
import { correctRows } from "./shape-edits";

/** A fact about a file that the teacher has yet to confirm, and the questions that wait for it. */
export interface FileQuestion {
  key: string;
  fact: string;
  file: string;
  rows: ReviewRow[];
}

export function listFileQuestions(rows: ReviewRow[]): FileQuestion[] {
  const outcomes = [...new Set(rows.map(({ outcome }) => outcome))];
  const questions = new Map<string, FileQuestion>();
  for (const row of rows) {
    for (const fact of getFlagParts(row.block.id ?? "").facts) {
      const key = `${outcomes.indexOf(row.outcome)} ${fact}`;
      const file = outcomes.length > 1 ? (row.outcome?.report.file ?? "") : "";
      if (!questions.get(key)?.rows.push(row)) questions.set(key, { key, fact, file, rows: [row] });
    }
  }
  return [...questions.values()];
}

interface FileQuestionProps {
  question: FileQuestion;
  isOpen: boolean;
  onToggle: () => void;
  /** Called before a button that has the focus goes. */
  onLeave: () => void;
}

export function FileQuestionRow({ question, isOpen, onToggle, onLeave }: FileQuestionProps): VNode {
  const { fact, file, rows } = question;
  const blocks = rows.map(({ block }) => block);

  async function confirm(): Promise<void> {
    await confirmFlags(
      blocks.map(({ id }) => id ?? ""),
      { facts: [fact] },
    );
    onLeave();
  }

  return (
    <li class="source-block file-question" data-testid="file-question" data-fate="flagged">
      <Problems>
        <p class="heading">
          {file && <bdi>{file}: </bdi>}
          {t(`fact_${fact}`)}
        </p>
        <div class="row">
          {fact === "samePlace" && (
            <Button data-testid="shuffle-drawn" onPress={() => shuffleBlocks(blocks).then(confirm)}>
              {t("reviewShuffle")}
            </Button>
          )}
          <Button data-testid="confirm-file" onPress={confirm}>
            {t(fact === "samePlace" ? "factKeepOrder" : "factConfirm", rows.length)}
          </Button>
          {fact === "blanks" && rows[0]?.outcome && (
            <Button
              data-testid="refuse-blanks"
              onPress={() => correctRows(rows, "written", { areBlanksRefused: true }).then(onLeave)}
            >
              {t("factAsWritten")}
            </Button>
          )}
          <Button
            class="quiet"
            data-testid="open-file-question"
            aria-expanded={isOpen}
            onPress={onToggle}
          >
            {t(isOpen ? "factHide" : "factShow")}
          </Button>
        </div>
      </Problems>
    </li>
  );
}

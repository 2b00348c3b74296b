// The form's fields for the options of a question. A pasted list becomes options.

import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { letter } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { makeOption, addSpareOption } from "../model/fields";
import type { Option } from "../model/fields";
import { isArranged, isChoice, OPTION_CHARS, OPTIONS } from "../rules/generated";
import {
  acceptsEachTick,
  changeFields,
  draft,
  fields,
  hasRivalTicks,
  locked,
  problem,
} from "./editor";
import { TextField } from "./text-field";

const setOptions = (options: Option[]): void => changeFields({ options: addSpareOption(options) });

function setOption(at: number, changes: Partial<Option>): void {
  const options = [...fields.value.options];
  options[at] = { ...makeOption(""), ...options[at], ...changes };
  setOptions(options);
}

/** Reads an option and its match from two columns of a spreadsheet. */
function parsePair(line: string): Option {
  const [text = "", ...rest] = line.split("\t");
  return { ...makeOption(text), match: rest.join(" ") };
}

export function Options(): VNode {
  const { kind, options } = fields.value;
  const [list, toFocus] = [useRef<HTMLOListElement>(null), useRef(-1)];
  useLayoutEffect(() => {
    list.current?.querySelectorAll<HTMLElement>("textarea:first-of-type")[toFocus.current]?.focus();
    toFocus.current = -1;
  });

  /** Puts `texts` in the place of one option. */
  function replace(event: Event, at: number, texts: string[]): void {
    if (locked.value) return;
    event.preventDefault();
    const after = options.slice(at + 1).filter(({ text }) => text.trim());
    const fitting = texts.slice(0, OPTIONS - at - after.length);
    toFocus.current = Math.max(0, at + fitting.length - 1);
    setOptions([
      ...options.slice(0, at),
      ...fitting.map(kind === "matching" ? parsePair : makeOption),
      ...after,
    ]);
    const left = texts.length - fitting.length;
    if (left > 0) problem.value = t("optionsLeftOut", OPTIONS, left);
  }

  function paste(event: ClipboardEvent, at: number): void {
    const { selectionStart, selectionEnd, value } = event.target as HTMLTextAreaElement;
    const pasted = event.clipboardData?.getData("text") ?? "";
    const texts = pasted.match(/\S.*/g) ?? [];
    // Code is one option, and so are lines that are added to a text.
    const isOne = /```|\$\$/.test(pasted) || selectionEnd - selectionStart < value.length;
    if (texts.length > 1 && !isOne) replace(event, at, texts);
  }

  return (
    <div id="choosing">
      <ol id="options" class="new-options" data-of={kind} ref={list}>
        {options.map(({ text, right, match = "" }, at) => (
          <li>
            <b class="soft" aria-hidden="true">
              {kind === "ordering" ? at + 1 : letter(at)}
            </b>
            <TextField
              multiline
              data-testid="new-option"
              aria-label={t("option", letter(at))}
              value={text}
              // An option without a text is not saved, and its tick or match would go with it.
              required={kind === "matching" ? !!match.trim() : right && isChoice({ kind })}
              most={OPTION_CHARS}
              onText={(typed) => setOption(at, { text: typed })}
              onKeyDown={(event) =>
                event.key === "Backspace" && !text && !match && replace(event, at, [])
              }
              onPaste={(event) => paste(event, at)}
            />
            {kind === "matching" && (
              <>
                <b aria-hidden="true">=</b>
                <TextField
                  multiline
                  data-testid="new-match"
                  aria-label={t("matchOf", letter(at))}
                  required={!!text.trim()}
                  value={match}
                  most={OPTION_CHARS}
                  onText={(typed) => setOption(at, { match: typed })}
                />
              </>
            )}
            {isChoice({ kind }) && (
              <input
                type="checkbox"
                data-testid="new-right"
                aria-label={`${t("rightAnswer")}: ${letter(at)}`}
                title={t("rightAnswer")}
                checked={right}
                onChange={(event) => setOption(at, { right: event.currentTarget.checked })}
              />
            )}
          </li>
        ))}
      </ol>
      <div class="row soft small">
        {/* They would overwrite what has been typed. */}
        {isArranged({ kind }) && <p>{t(`${kind}Hint`)}</p>}
        {!isArranged({ kind }) &&
          listPresets().some((texts) =>
            options.every(({ text }) => !text || texts.includes(text)),
          ) &&
          listPresets().map((texts) => (
            <button type="button" class="quiet" onClick={() => setOptions(texts.map(makeOption))}>
              {texts.join(" / ")}
            </button>
          ))}
        {isChoice({ kind }) && <p id="quiz-hint">{t("quizHint")}</p>}
      </div>
      {hasRivalTicks(draft.value) && <EachTickField />}
    </div>
  );
}

function toggleEachTick(): void {
  acceptsEachTick.value = !acceptsEachTick.value;
  problem.value = "";
}

/** A second tick may be a slip, or be meant for Several. So it is saved only once confirmed. */
function EachTickField(): VNode {
  return (
    <label class="switch edit-note">
      <input
        type="checkbox"
        data-testid="new-either"
        checked={acceptsEachTick.value}
        onChange={toggleEachTick}
      />
      {t("eitherEarns", draft.value.options.filter(({ right }) => right).length)}
    </label>
  );
}

const listPresets = (): string[][] => [
  [t("yes"), t("no")],
  [t("true"), t("false")],
  ["A", "B", "C", "D"],
];

// The dialog that adds students to a class, pasted or from a spreadsheet.

import type { VNode } from "preact";
import { letter } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { normalizeName, NAME_CHARS } from "../model/names";
import type { StudentList } from "../model/names";
import { showDialog } from "../ui/dialog";
import { editClass, loadClass } from "./class-store";
import type { LoadedClass } from "./class-store";
import { addStudents } from "./list-edits";
import { NameImport } from "./name-import";
import {
  hasLastNameFirst,
  listUsedColumns,
  shortenName,
  cleanText,
  MOST_NAMES,
} from "./spreadsheet";
import type { NameEntry, Remark } from "./spreadsheet";

/** The most columns that make one name: a first name and two last names. */
const MOST_PARTS = 3;
const QUOTED_CHARS = 300;

interface Props {
  intake: NameImport;
}

/**
 * Shows the dialog. `add` gets names that are new, different and short enough. Resolves to whether
 * it took them.
 */
export function askForNames(
  known: (name: string) => boolean,
  add: (names: string[]) => Promise<void>,
): Promise<boolean> {
  const intake = new NameImport(known);
  return showDialog(<AddStudentsForm intake={intake} />, t("listAdd"), async () =>
    add(await intake.collectNames()),
  );
}

const isListed = (list: StudentList, name: string): boolean =>
  Object.values(list).some((one) => normalizeName(one.name) === normalizeName(name));

/** Asks for students, and adds them to a class. Resolves to whether it did. */
export function askToAddStudents(group: LoadedClass): Promise<boolean> {
  return askForNames(
    (name) => isListed(group.list, name),
    async (names) => {
      // Students may have joined while the dialog was open.
      const now = await loadClass(group.name);
      const added = names.filter((name) => !isListed(now.list, name));
      const count = Object.values(now.list).filter(({ deleted }) => !deleted).length;
      if (count + added.length > MOST_NAMES) throw new Error(t("listFull", MOST_NAMES));
      await editClass(now, addStudents(now.list, added));
    },
  );
}

function AddStudentsForm({ intake }: Props): VNode {
  function choose({ currentTarget: input }: { currentTarget: HTMLInputElement }): void {
    intake.takeFile(input.files?.[0]);
    input.value = "";
  }

  function drop(event: DragEvent): void {
    if (event.dataTransfer?.files[0]) event.preventDefault();
    intake.takeFile(event.dataTransfer?.files[0]);
  }

  return (
    <div class="intake" onDrop={drop}>
      <div>
        <h2>{t("listTitle")}</h2>
        <label>
          {t("listPaste")}
          <textarea
            class="field"
            data-testid="pasted-names"
            rows={3}
            dir="auto"
            spellcheck={false}
            value={intake.pasted.value}
            onInput={(event) => intake.paste(event.currentTarget.value)}
          />
        </label>
        <label class="file-chooser">
          {t("listFile")}
          <input type="file" data-testid="names-file" onChange={choose} />
        </label>
        <p class="problem" role="alert">
          {intake.problem.value || undefined}
        </p>
        {intake.fileNote.value && <p class="soft small">{intake.fileNote.value}</p>}
        <ColumnChoice intake={intake} />
        <LayoutOptions intake={intake} />
      </div>
      <FoundNames intake={intake} />
    </div>
  );
}

function ColumnChoice({ intake }: Props): VNode {
  const [sheets, rows] = [intake.sheets.value, intake.rows.value];
  const { headings, columns, from, sure } = intake.layout.value;
  const all = listUsedColumns(rows);
  const first = rows.find(({ line }) => line >= from)?.cells;
  const label = (at: number) =>
    headings[at] || `${at < 26 ? letter(at) : at + 1}: ${first?.[at] ?? ""}`;
  const unused = all.filter((at) => !columns.includes(at)).map(label);

  function pick(part: number, column: number): void {
    const picked = [...columns.slice(0, part), column, ...columns.slice(part + 1)];
    // Picking a column that another part has swaps the two.
    const swapped = picked.map((one, at) =>
      one === column && at !== part ? (columns[part] ?? -1) : one,
    );
    intake.changeLayout({ columns: swapped.filter((one) => one >= 0), sure: true });
  }

  return (
    <>
      {sheets.length > 1 && (
        <label>
          {t("listSheet", sheets.length)}
          <select
            class="field"
            data-testid="names-sheet"
            value={intake.sheet.value}
            onChange={(event) => intake.selectSheet(event.currentTarget.selectedIndex)}
          >
            {sheets.map(({ name }, at) => (
              <option value={at}>{name}</option>
            ))}
          </select>
        </label>
      )}
      {all.length > 1 && (
        <fieldset class="row">
          <legend>{t(sure ? "listColumns" : "listColumnsGuessed")}</legend>
          {[...columns, -1].slice(0, Math.min(MOST_PARTS, all.length)).map((column, part) => (
            <select
              class="field"
              data-testid="names-column"
              aria-label={t("listPart", part + 1)}
              value={column}
              onChange={(event) => pick(part, Number(event.currentTarget.value))}
            >
              {part > 0 && <option value={-1}>–</option>}
              {all.map((at) => (
                <option value={at}>{label(at)}</option>
              ))}
            </select>
          ))}
        </fieldset>
      )}
      <QuotedTexts word="listUnused" texts={unused} />
    </>
  );
}

function LayoutOptions({ intake }: Props): VNode {
  const [rows, layout] = [intake.rows.value, intake.layout.value];
  const above = rows.filter(({ line }) => line < layout.from);
  return (
    <>
      <QuotedTexts word="listAbove" texts={above.map(({ cells }) => cleanText(cells.join(" ")))} />
      {above.length > 0 && (
        <button type="button" class="quiet small" onClick={() => intake.changeLayout({ from: 1 })}>
          {t("listAboveToo")}
        </button>
      )}
      {hasLastNameFirst(rows, layout) && (
        <label class="switch">
          <input
            type="checkbox"
            checked={layout.turn}
            onChange={() => intake.changeLayout({ turn: !layout.turn })}
          />
          {t("listTurn")}
        </label>
      )}
    </>
  );
}

function QuotedTexts({ word, texts }: { word: string; texts: string[] }): VNode | null {
  const text = texts.join(" · ");
  if (!text) return null;
  return (
    <p class="soft small">
      {t(word, texts.length)}{" "}
      <bdi>
        {text.slice(0, QUOTED_CHARS)}
        {text.length > QUOTED_CHARS && "…"}
      </bdi>
    </p>
  );
}

/** Keeps Enter from submitting the form: after correcting one name, it must not add them all. */
function ignoreEnter(event: KeyboardEvent): void {
  if (event.key === "Enter" && event.target instanceof HTMLInputElement) event.preventDefault();
}

function FoundNames({ intake }: Props): VNode {
  const [entries, remarks] = [intake.entries.value, intake.remarks.value];
  const [fresh, long] = [
    intake.newEntries.value.length,
    entries.filter((_, at) => remarks[at] === "long"),
  ];
  const known = remarks.filter((one) => one === "known").length;
  const left = entries.length - fresh - known;
  const counts = [t("listNew", fresh), known && t("listKnown", known), left && t("listLeft", left)];
  const shortenAll = () =>
    long.forEach((one) => intake.correctEntry(one, { name: shortenName(one.name) }));
  return (
    <div>
      <p role="status" data-testid="names-count">
        <b>{counts.filter(Boolean).join(" · ")}</b>
      </p>
      {long.length > 1 && (
        <button type="button" class="quiet" onClick={shortenAll}>
          {t("listShortenAll")}
        </button>
      )}
      <ul class="scroller" onKeyDown={ignoreEnter}>
        {entries.map((entry, at) => (
          <NameRow key={entry.line} intake={intake} entry={entry} remark={remarks[at]} />
        ))}
      </ul>
    </div>
  );
}

function NameRow({
  intake,
  entry,
  remark,
}: Props & { entry: NameEntry; remark: Remark | undefined }): VNode {
  const { line, name, wanted } = entry;
  const wrong = remark === "repeated" || remark === "long";
  const rename = (text: string) =>
    intake.correctEntry(entry, { name: text, wanted: true, odd: false });
  return (
    <li data-remark={remark}>
      <input
        type="checkbox"
        aria-label={`${t("listAdd")}: ${name}`}
        checked={wanted && remark !== "known"}
        disabled={remark === "known"}
        onChange={() => intake.correctEntry(entry, { wanted: !wanted })}
      />
      <input
        class="field"
        data-testid="found-name"
        dir="auto"
        aria-label={t("listRow", line)}
        aria-invalid={wrong || undefined}
        aria-describedby={remark && `remark-${line}`}
        value={name}
        onInput={(event) => rename(event.currentTarget.value)}
      />
      {remark && (
        <p id={`remark-${line}`} class={wrong ? "problem small" : "soft small"}>
          {t("readRow", line, t(`list_${remark}`, NAME_CHARS))}{" "}
          {remark === "long" && (
            <button
              type="button"
              class="quiet"
              data-testid="shorten-name"
              onClick={() => rename(shortenName(name))}
            >
              {t("useShortName", shortenName(name))}
            </button>
          )}
        </p>
      )}
    </li>
  );
}

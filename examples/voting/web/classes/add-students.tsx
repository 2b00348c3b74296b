// The dialog that adds students to a class, pasted or from a spreadsheet.

import type { VNode } from "preact";
import { letter } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { NAME_CHARS } from "../rules/generated";
import { normalizeName } from "../rules/roll";
import { showDialog } from "../ui/dialog";
import { enrolStudents, loadClass } from "./class-store";
import type { LoadedClass } from "./class-store";
import { ID_FIELDS } from "./id-columns";
import { cleanText } from "./list-cells";
import { hasLastNameFirst } from "./list-entries";
import type { NameEntry } from "./list-entries";
import { mustBeCorrected, shortenName } from "./list-matching";
import type { Verdict } from "./list-matching";
import { NameImport } from "./name-import";
import { listBlockStarts, listUsedColumns } from "./spreadsheet";
import { IDENTIFIERS } from "./student-ids";

/** The most columns that make one name: a first name and two last names. */
const MOST_PARTS = 3;
const QUOTED_CHARS = 300;

interface Props {
  intake: NameImport;
}

/** Asks for students, and adds them to a class. Resolves to whether it did. */
export function askToAddStudents(group: LoadedClass): Promise<boolean> {
  const intake = new NameImport(group.list);
  return showDialog(<AddStudentsForm intake={intake} />, t("listAdd"), async () => {
    const now = await loadClass(group.name);
    await enrolStudents(now, await intake.buildEdit(now.list));
  });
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

function labelColumn(intake: NameImport, at: number): string {
  const { headings, from } = intake.layout.value;
  const first = intake.rows.value.find(({ line }) => line >= from)?.cells;
  return headings[at] || `${at < 26 ? letter(at) : at + 1}: ${first?.[at] ?? ""}`;
}

function ColumnChoice({ intake }: Props): VNode {
  const [sheets, rows] = [intake.sheets.value, intake.rows.value];
  const { columns, ids, sure } = intake.layout.value;
  const all = listUsedColumns(rows);
  const label = (at: number) => labelColumn(intake, at);
  const [first = 0, ...later] = listBlockStarts(intake.layout.value);
  const used = new Set(
    [...columns, ...Object.values(ids)].flatMap((at = -1) =>
      at < first ? at : [first, ...later].map((start) => at + start - first),
    ),
  );
  const unused = all.filter((at) => !used.has(at)).map(label);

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
              <option value={at} dir="auto">
                {name}
              </option>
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
                <option value={at} dir="auto">
                  {label(at)}
                </option>
              ))}
            </select>
          ))}
        </fieldset>
      )}
      {all.length > 1 && <IdChoice intake={intake} all={all} />}
      <QuotedTexts word="listUnused" texts={unused} />
    </>
  );
}

function IdChoice({ intake, all }: Props & { all: number[] }): VNode {
  const { ids } = intake.layout.value;
  const chosen = ID_FIELDS.flatMap((field) => ids[field] ?? []);
  return (
    <details class="small" data-testid="names-ids">
      <summary>
        {t("listIds", chosen.length)}{" "}
        <bdi>{chosen.map((at) => labelColumn(intake, at)).join(" · ")}</bdi>
      </summary>
      {ID_FIELDS.map((field) => (
        <label>
          {t(`ids_${field}`)}
          <select
            class="field"
            data-testid="names-id-column"
            value={ids[field] ?? ""}
            onChange={({ currentTarget: { value } }) =>
              intake.changeLayout({ ids: { ...ids, [field]: value ? Number(value) : undefined } })
            }
          >
            <option value="">–</option>
            {all.map((at) => (
              <option value={at} dir="auto">
                {labelColumn(intake, at)}
              </option>
            ))}
          </select>
        </label>
      ))}
      <p class="soft">{t("listIdsPrivate")}</p>
    </details>
  );
}

function LayoutOptions({ intake }: Props): VNode {
  const [rows, layout] = [intake.rows.value, intake.layout.value];
  const above = rows.filter(({ line }) => line < layout.from);
  const hidden = rows.filter((row) => row.hidden && row.line >= layout.from).length;
  const { blocks } = layout;
  const again = intake.entries.value.filter((entry) => entry.again).map(({ name }) => name);
  return (
    <>
      <QuotedTexts word="listAbove" texts={above.map(({ cells }) => cleanText(cells.join(" ")))} />
      {above.length > 0 && (
        <button type="button" class="quiet small" onClick={() => intake.changeLayout({ from: 1 })}>
          {t("listAboveToo")}
        </button>
      )}
      <QuotedTexts word="listAgain" texts={again} />
      {hidden > 0 && (
        <label class="switch">
          <input
            type="checkbox"
            data-testid="names-hidden"
            checked={layout.hidden}
            onChange={() => intake.changeLayout({ hidden: !layout.hidden })}
          />
          {t("listHidden", hidden)}
        </label>
      )}
      {blocks && (
        <label class="switch">
          <input
            type="checkbox"
            data-testid="names-blocks"
            checked={blocks.wanted}
            onChange={() => intake.changeLayout({ blocks: { ...blocks, wanted: !blocks.wanted } })}
          />
          {t("listBlocks")}
        </label>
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
  const [entries, verdicts] = [intake.entries.value, intake.verdicts.value];
  const long = entries.filter((_, at) => verdicts[at]?.remark === "long");
  const fresh = verdicts.filter(({ isNew }) => isNew).length;
  const known = verdicts.filter(({ student }) => student).length;
  const updated = verdicts.filter(({ remark }) => remark === "updated").length;
  const left = entries.length - fresh - known;
  const counts = [
    t("listNew", fresh),
    known && t("listKnown", known),
    updated && t("listUpdated", updated),
    left && t("listLeft", left),
  ];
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
          <NameRow key={entry.place} intake={intake} entry={entry} verdict={verdicts[at] ?? {}} />
        ))}
      </ul>
    </div>
  );
}

/** Says what is special about an entry. `listed` is its name in the class, if it is there. */
function describeRemark({ remark }: Verdict, name: string, listed = ""): string {
  if (remark === "updated") return t("list_updated", listed);
  if (remark === "known" && normalizeName(listed) !== normalizeName(name))
    return t("listKnownAs", listed);
  return t(`list_${remark}`, NAME_CHARS);
}

function NameRow({
  intake,
  entry,
  verdict,
}: Props & { entry: NameEntry; verdict: Verdict }): VNode {
  const [{ place, line, name, ids, wanted }, { remark, student }] = [entry, verdict];
  const wrong = mustBeCorrected(remark);
  const listed = student && intake.list.value[student]?.name;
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
        aria-describedby={remark && `remark-${place}`}
        value={name}
        onInput={(event) => rename(event.currentTarget.value)}
      />
      {remark && (
        <p id={`remark-${place}`} class={wrong ? "problem small" : "soft small"}>
          {t("readRow", line, describeRemark(verdict, name, listed))}{" "}
          {wrong && <bdi>{IDENTIFIERS.flatMap((field) => ids[field] ?? []).join(" · ")} </bdi>}
          {remark === "namesake" && (
            <button
              type="button"
              class="quiet"
              data-testid="same-student"
              onClick={() => intake.correctEntry(entry, { confirmed: true })}
            >
              {t("listSame")}
            </button>
          )}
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

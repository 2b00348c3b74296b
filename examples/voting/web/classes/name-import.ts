// The state of the dialog that adds students: a table, how it is read, and the names that result.

import { computed, signal } from "@preact/signals";
import type { Note, Sheet } from "/ftweb/questions.js";
import { explain, t } from "/lib/words.js";
import type { StudentList } from "../rules/roll";
import { loadReader } from "../model/question-reader";
import { NAME_CHARS, NAMES } from "../rules/generated";
import type { ListEdit } from "./list";
import { extractEntries } from "./list-entries";
import type { NameEntry } from "./list-entries";
import { buildImportEdit, judgeEntries, mustBeCorrected } from "./list-matching";
import { guessLayout, parsePastedRows } from "./spreadsheet";
import type { Layout } from "./spreadsheet";

function describeNote({ code, line, values }: Note): string {
  if (code === "saveAs" || code === "otherFile") return t("listOtherFile");
  return code === "unreadable" ? t("listQuote", line) : t(`read_${code}`, ...values);
}

export class NameImport {
  readonly pasted = signal("");
  /** The file's name, and what its reader has to say. */
  readonly fileNote = signal("");
  readonly problem = signal("");
  readonly sheets = signal<Sheet[]>([]);
  readonly sheet = signal(0);
  readonly rows = computed(() => this.sheets.value[this.sheet.value]?.rows ?? []);
  readonly layout = signal(guessLayout([]));
  /**
   * The rows of the table as names. Those that had a remark come first, and stay there while they
   * are corrected.
   */
  readonly entries = signal<NameEntry[]>([]);
  /** The class's list, as it was last loaded. */
  readonly list = signal<StudentList>({});
  readonly verdicts = computed(() => judgeEntries(this.entries.value, this.list.value));
  /** The file that was chosen last, so that a slow file does not replace what came after it. */
  private latestFile: File | undefined;
  private reading = Promise.resolve();

  constructor(list: StudentList) {
    this.list.value = list;
  }

  paste(text: string): void {
    this.latestFile = undefined;
    this.pasted.value = text;
    this.showSheets([{ name: "", rows: parsePastedRows(text) }], "");
  }

  takeFile(file: File | undefined): void {
    if (!file) return;
    this.latestFile = file;
    this.reading = this.readFile(file).catch((error) => {
      this.problem.value = `${file.name}: ${explain(error)}`;
    });
  }

  private async readFile(file: File): Promise<void> {
    const { sheets, notes } = await (await loadReader()).readTable(file);
    if (this.latestFile !== file) return;
    const used = sheets.filter(({ rows }) => rows.length > 0);
    if (used.length === 0) throw new Error(notes[0] ? describeNote(notes[0]) : t("listEmpty"));
    this.pasted.value = "";
    this.showSheets(used, [file.name, ...notes.map(describeNote)].join(": "));
  }

  private showSheets(sheets: Sheet[], about: string): void {
    this.sheets.value = sheets;
    this.fileNote.value = about;
    const named = sheets.findIndex(({ rows }) => guessLayout(rows).sure);
    this.selectSheet(Math.max(0, named));
  }

  selectSheet(sheet: number): void {
    this.sheet.value = sheet;
    this.changeLayout(guessLayout(this.rows.value));
  }

  changeLayout(changes: Partial<Layout>): void {
    this.layout.value = { ...this.layout.value, ...changes };
    const found = extractEntries(this.rows.value, this.layout.value);
    // Rows without a name are listed too, so they need a limit as well.
    const many = found.filter(({ wanted }) => wanted).length > NAMES || found.length > 2 * NAMES;
    this.problem.value = many ? t("listTooMany", found.length, NAMES) : "";
    const entries = many ? [] : found;
    // A student who is known under this very name needs no second look.
    const remarks = judgeEntries(entries, this.list.value).map(
      ({ remark, student = "" }, at) =>
        remark === "rounded" ||
        (student ? this.list.value[student]?.name !== entries[at]?.name : remark),
    );
    this.entries.value = [
      ...entries.filter((_, at) => remarks[at]),
      ...entries.filter((_, at) => !remarks[at]),
    ];
  }

  correctEntry(entry: NameEntry, changes: Partial<NameEntry>): void {
    const changed = { ...entry, ...changes };
    this.entries.value = this.entries.value.map((one) =>
      one.place === entry.place ? changed : one,
    );
  }

  /**
   * Resolves to the edit of the list, which is loaded again since students may have joined
   * meanwhile. It rejects with what must be corrected first.
   */
  async buildEdit(list: StudentList): Promise<ListEdit> {
    await this.reading;
    this.list.value = list;
    const [entries, verdicts] = [this.entries.value, this.verdicts.value];
    const at = verdicts.findIndex(({ remark }) => mustBeCorrected(remark));
    if (at >= 0)
      throw new Error(`${entries[at]?.name}: ${t(`list_${verdicts[at]?.remark}`, NAME_CHARS)}`);
    const count = Object.values(list).filter(({ deleted }) => !deleted).length;
    if (count + verdicts.filter(({ isNew }) => isNew).length > NAMES)
      throw new Error(t("listFull", NAMES));
    const edit = buildImportEdit(
      [...entries].sort((a, b) => a.place - b.place),
      list,
    );
    if (Object.keys(edit).length === 0) throw new Error(t("listNoneNew"));
    return edit;
  }
}

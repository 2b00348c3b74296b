// What the dialog for adding students holds: a table, how it is read, and the names that result.

import { computed, signal } from "@preact/signals";
import type { Note, Sheet } from "/ftweb/questions.js";
import { explain, t } from "/lib/words.js";
import { look, NAME_CHARS } from "../model/names";
import { loadReader } from "../model/question-reader";
import { entriesOf, guessLayout, MOST_NAMES, pastedRows, remarksOn, tidy } from "./spreadsheet";
import type { Entry, Layout } from "./spreadsheet";

function reason({ code, line, values }: Note): string {
  if (code === "saveAs" || code === "otherFile") return t("listOtherFile");
  return code === "unreadable" ? t("listQuote", line) : t(`read_${code}`, ...values);
}

export class Intake {
  readonly pasted = signal("");
  /** The file's name, and what its reader has to say. */
  readonly about = signal("");
  readonly problem = signal("");
  readonly sheets = signal<Sheet[]>([]);
  readonly sheet = signal(0);
  readonly rows = computed(() => this.sheets.value[this.sheet.value]?.rows ?? []);
  readonly layout = signal(guessLayout([]));
  /** Those that had a remark come first, and stay there while they are corrected. */
  readonly entries = signal<Entry[]>([]);
  readonly remarks = computed(() => remarksOn(this.entries.value, this.known));
  readonly fresh = computed(() =>
    this.entries.value.filter(
      ({ name, wanted }, at) => wanted && look(tidy(name)) && this.remarks.value[at] !== "known",
    ),
  );
  /** So that a slow file does not replace what came after it. */
  private awaited: File | undefined;
  private reading = Promise.resolve();

  constructor(private readonly known: (name: string) => boolean) {}

  paste(text: string): void {
    this.awaited = undefined;
    this.pasted.value = text;
    this.show([{ name: "", rows: pastedRows(text) }], "");
  }

  take(file: File | undefined): void {
    if (!file) return;
    this.awaited = file;
    this.reading = this.read(file).catch((error) => {
      this.problem.value = `${file.name}: ${explain(error)}`;
    });
  }

  private async read(file: File): Promise<void> {
    const { sheets, notes } = await (await loadReader()).readTable(file);
    if (this.awaited !== file) return;
    const used = sheets.filter(({ rows }) => rows.length > 0);
    if (used.length === 0) throw new Error(notes[0] ? reason(notes[0]) : t("listEmpty"));
    this.pasted.value = "";
    this.show(used, [file.name, ...notes.map(reason)].join(": "));
  }

  private show(sheets: Sheet[], about: string): void {
    this.sheets.value = sheets;
    this.about.value = about;
    const named = sheets.findIndex(({ rows }) => guessLayout(rows).sure);
    this.turnTo(Math.max(0, named));
  }

  turnTo(sheet: number): void {
    this.sheet.value = sheet;
    this.arrange(guessLayout(this.rows.value));
  }

  arrange(changes: Partial<Layout>): void {
    this.layout.value = { ...this.layout.value, ...changes };
    const found = entriesOf(this.rows.value, this.layout.value);
    // Rows without a name are listed too, so they need a limit as well.
    const many =
      found.filter(({ wanted }) => wanted).length > MOST_NAMES || found.length > 2 * MOST_NAMES;
    this.problem.value = many ? t("listTooMany", found.length, MOST_NAMES) : "";
    const entries = many ? [] : found;
    const remarks = remarksOn(entries, () => false);
    this.entries.value = [
      ...entries.filter((_, at) => remarks[at]),
      ...entries.filter((_, at) => !remarks[at]),
    ];
  }

  correct(entry: Entry, changes: Partial<Entry>): void {
    const changed = { ...entry, ...changes };
    this.entries.value = this.entries.value.map((one) => (one.line === entry.line ? changed : one));
  }

  /** The new names in the table's order. It rejects with what must be corrected first. */
  async names(): Promise<string[]> {
    await this.reading;
    const [entries, remarks, fresh] = [this.entries.value, this.remarks.value, this.fresh.value];
    const at = remarks.findIndex((one) => one === "repeated" || one === "long");
    if (at >= 0) throw new Error(`${entries[at]?.name}: ${t(`list_${remarks[at]}`, NAME_CHARS)}`);
    if (fresh.length === 0) throw new Error(t("listNoneNew"));
    if (fresh.length > MOST_NAMES) throw new Error(t("listTooMany", fresh.length, MOST_NAMES));
    return [...fresh].sort((a, b) => a.line - b.line).map(({ name }) => tidy(name));
  }
}

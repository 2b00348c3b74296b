// Saves results as CSV and Excel files.

import type { VNode } from "preact";
import { loadModule } from "/ftweb/client.js";
import { save } from "/ftweb/files.js";
import type { Sheet } from "/ftweb/xlsx.js";
import { t, words } from "/lib/words.js";
import { loadWithVerdicts } from "../model/verdicts";
import { Button } from "../ui/controls";
import { MoreButtons } from "../ui/more";
import { toCsv } from "./csv";
import { buildFileName } from "./file-names";
import { HEADINGS } from "./headings";
import type { Headings } from "./headings";
import { loadMarkedRun } from "./loading";
import type { MarkedRun } from "./marks";
import { tabulateByQuestion, tabulateByStudent } from "./tables";
import { buildVerdictSheet } from "./verdict";

export const translateHeadings = (): Headings => ({ ...HEADINGS, ...words });

export function saveCsv(table: Table, name: string): void {
  save(new Blob([toCsv(table)], { type: "text/csv" }), `${name}.csv`);
}

export async function saveXlsx(sheets: Sheet[], name: string): Promise<void> {
  const { toXlsx } = await (loadModule as Load)("/ftweb/xlsx.js").catch(() =>
    Promise.reject(new Error(t("xlsxNeedsLaptop"))),
  );
  save(toXlsx(sheets, { rtl: document.dir === "rtl" }), `${name}.xlsx`);
}

async function saveWorkbook(id: string): Promise<void> {
  const [run, verdicts] = await loadWithVerdicts(() => loadMarkedRun(id));
  const w = translateHeadings();
  const sheets = [
    { name: t("perQuestion"), rows: tabulateByQuestion(run, w) },
    { name: t("perStudent"), rows: tabulateByStudent(run, w) },
    buildVerdictSheet([run], verdicts, w),
  ];
  await saveXlsx(sheets, buildFileName(run));
}

interface SaveProps {
  id: string;
  /** How the buttons' test ids begin. */
  handles: string;
  main?: boolean;
  /** The name of the list's row that has the buttons. */
  row?: string;
}

/** The buttons that save a run's results. */
export function SaveButtons({ id, handles, main, row }: SaveProps): VNode {
  const using = (use: (run: MarkedRun) => unknown) => async () => use(await loadMarkedRun(id));
  const tables = (
    <>
      <Button
        class="quiet"
        data-testid={`${handles}-csv`}
        row={row}
        onPress={using((run) => saveCsv(tabulateByQuestion(run), buildFileName(run)))}
      >
        {t("csvQuestions")}
      </Button>
      <Button
        class="quiet"
        data-testid={`${handles}-students`}
        row={row}
        onPress={using((run) =>
          saveCsv(tabulateByStudent(run), `${buildFileName(run)}, ${t("students")}`),
        )}
      >
        {t("csvStudents")}
      </Button>
    </>
  );
  return (
    <>
      <Button
        class={main ? "primary" : "quiet"}
        data-testid={`${handles}-xlsx`}
        row={row}
        onPress={() => saveWorkbook(id)}
      >
        {t(row ? "saveXlsx" : "saveLessonXlsx")}
      </Button>
      {row ? tables : <MoreButtons row={t("saveLatest")}>{tables}</MoreButtons>}
    </>
  );
}

// Saves results as files.

import type { VNode } from "preact";
import { loadModule } from "/ftweb/client.js";
import { save } from "/ftweb/files.js";
import type { Sheet } from "/ftweb/xlsx.js";
import { t, words } from "/lib/words.js";
import { Button } from "../ui/controls";
import { toCsv } from "./csv";
import { fileName } from "./file-names";
import { HEADINGS } from "./headings";
import type { Headings } from "./headings";
import { loadMarked } from "./loading";
import type { Marked } from "./marks";
import { byQuestion, byStudent } from "./tables";

export const headings = (): Headings => ({ ...HEADINGS, ...words });

export function saveCsv(table: Table, name: string): void {
  save(new Blob([toCsv(table)], { type: "text/csv" }), `${name}.csv`);
}

export async function saveXlsx(sheets: Sheet[], name: string): Promise<void> {
  const { toXlsx } = await (loadModule as Load)("/ftweb/xlsx.js").catch(() =>
    Promise.reject(new Error(t("xlsxNeedsLaptop"))),
  );
  save(toXlsx(sheets, { rtl: document.dir === "rtl" }), `${name}.xlsx`);
}

const sheetsOf = (run: Marked): Sheet[] => [
  { name: t("perQuestion"), rows: byQuestion(run, headings()) },
  { name: t("perStudent"), rows: byStudent(run, headings()) },
];

/** `handles` is how their test ids begin. */
export function SaveButtons({
  id,
  handles,
  main,
}: {
  id: string;
  handles: string;
  main?: boolean;
}): VNode {
  const using = (use: (run: Marked) => unknown) => async () => use(await loadMarked(id));
  return (
    <>
      <Button
        class={main ? "primary" : "quiet"}
        data-testid={`${handles}-xlsx`}
        onPress={using((run) => saveXlsx(sheetsOf(run), fileName(run)))}
      >
        {t("saveXlsx")}
      </Button>
      <Button
        class="quiet"
        data-testid={`${handles}-csv`}
        onPress={using((run) => saveCsv(byQuestion(run), fileName(run)))}
      >
        {t("csvQuestions")}
      </Button>
      <Button
        class="quiet"
        data-testid={`${handles}-students`}
        onPress={using((run) => saveCsv(byStudent(run), `${fileName(run)}, ${t("students")}`))}
      >
        {t("csvStudents")}
      </Button>
    </>
  );
}

// Lets the teacher require a class's personal codes, and show, print, save or renew them.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { createMissingCodes, editClass } from "../classes/class-store";
import type { LoadedClass } from "../classes/class-store";
import { renewAllCodes } from "../classes/list-edits";
import { send } from "../model/server";
import { Button, Switch } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { saveXlsx, translateHeadings } from "./export";
import { sanitizeFileName } from "./file-names";
import { printSlips } from "./slips";
import type { Slip } from "./slips";
import { listStudents } from "./student-row";

interface Props {
  group: LoadedClass;
  shown: boolean;
  onShow: (shown: boolean) => void;
}

export function PersonalCodes({ group, shown, onShow }: Props): VNode {
  const showCodes = (on: boolean): Promise<void> => issueCodes(group).then(() => onShow(on));
  async function requireCodes(on: boolean): Promise<void> {
    await issueCodes(group);
    await send("require_codes", { name: group.name, on });
  }
  const print = async (): Promise<void> => printSlips(group.name, await issueCodes(group));
  const renew = (): Promise<boolean> =>
    showDialog(t("renewCodesSure", `\u2068${group.name}\u2069`), t("renewCodes"), () =>
      editClass(group, renewAllCodes(group.list)),
    );
  return (
    <div class="row">
      <Switch on={group.codesRequired} onSwitch={requireCodes} data-testid="require-codes">
        {t("requireCodes")}
      </Switch>
      <Switch on={shown} onSwitch={showCodes} data-testid="show-codes">
        {t("showCodes")}
      </Switch>
      <Button data-testid="print-slips" onPress={print}>
        {t("printSlips")}
      </Button>
      <Button class="quiet" data-testid="export-codes" onPress={() => saveCodes(group)}>
        {t("saveCodes")}
      </Button>
      <Button class="quiet" data-testid="renew-codes" onPress={renew}>
        {t("renewCodes")}
      </Button>
    </div>
  );
}

/** Gives a code to everybody who has none, and returns all students with theirs. */
async function issueCodes(group: LoadedClass): Promise<Slip[]> {
  const added = createMissingCodes(group.list);
  await editClass(group, added);
  return listStudents(group.list)
    .filter(({ deleted }) => !deleted)
    .map(({ id, name, code }) => ({ name, code: added[id]?.code ?? code ?? "" }));
}

async function saveCodes(group: LoadedClass): Promise<void> {
  const { colName, colCode } = translateHeadings();
  const lines = (await issueCodes(group)).map(({ name, code }) => [name, code]);
  await saveXlsx(
    [{ name: t("students"), rows: [[colName, colCode], ...lines] }],
    `${sanitizeFileName(group.name)}, ${t("students")}`,
  );
}

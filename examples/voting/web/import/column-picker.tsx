// Lets the teacher say what each column of a table holds.

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import type { Columns, Report } from "/ftweb/questions.js";
import { t } from "/lib/words.js";
import { Button } from "../ui/controls";

const CELL_CHARS = 80;

interface Props {
  table: NonNullable<Report["table"]>;
  known: readonly Columns["roles"][number][];
  onPick: (columns: Columns) => unknown;
}

export function ColumnPicker({ table, known, onPick }: Props): VNode {
  const [roles, setRoles] = useState(table.roles);
  const [header, setHeader] = useState(table.header);
  const first = table.sample.find(({ line }) => line > header);

  function pick(): unknown {
    if (roles.filter((role) => role === "question").length !== 1) throw new Error(t("columnsNeed"));
    return onPick({ roles, header });
  }

  return (
    <div class="column-picker" aria-live="off">
      <div class="scroller">
        <table>
          <tr>
            <td />
            {roles.map((role, at) => (
              <th scope="col">
                <select
                  class="field"
                  data-testid="column-role"
                  aria-label={t("columnNumber", at + 1)}
                  value={role}
                  onChange={({ currentTarget: { value } }) =>
                    setRoles(
                      roles.map((one, other) => (other === at ? (value as typeof one) : one)),
                    )
                  }
                >
                  {known.map((one) => (
                    <option value={one}>{t(`role_${one}`)}</option>
                  ))}
                </select>
              </th>
            ))}
          </tr>
          {table.sample.map(({ line, cells }) => (
            <tr data-above={line <= header || undefined}>
              <th scope="row">{line}</th>
              {roles.map((_, at) => (
                <td dir="auto">
                  {cells[at]?.slice(0, CELL_CHARS)}
                  {cells[at]?.[CELL_CHARS] && "…"}
                </td>
              ))}
            </tr>
          ))}
        </table>
      </div>
      <div class="row">
        <label>
          {t("columnsFrom")}{" "}
          <select
            class="field"
            data-testid="first-row"
            value={first?.line}
            onChange={(event) =>
              setHeader(table.sample[event.currentTarget.selectedIndex - 1]?.line ?? 0)
            }
          >
            {table.sample.map(({ line }) => (
              <option value={line}>{line}</option>
            ))}
          </select>
        </label>
        <Button data-testid="use-columns" onPress={pick}>
          {t("columnsUse")}
        </Button>
      </div>
    </div>
  );
}

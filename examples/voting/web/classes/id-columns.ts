// Finds the columns of a class list that hold students' ids, and reads their cells.

import { cleanText, holdsForMost, isLoginColumn } from "./list-cells";
import type { Rows } from "./list-cells";
import { findIdHeadings, guessColumnRole, isBareIdHeading, isOfParents } from "./name-headings";
import type { IdField, StudentIds } from "./student-ids";

export type IdColumns = Partial<Record<IdField, number | undefined>>;

export const ID_FIELDS: IdField[] = ["email", "sisId", "username", "id", "section"];
/** The longest email address. A longer cell is no id. */
const ID_CHARS = 254;
const ADDRESS = /^[^\s@<>,;]+@[^\s@<>,;]+$/;
/** How a spreadsheet shows a long number. Its last digits are lost. */
const ROUNDED = /^\d([.,]\d+)?E\+\d+$/i;

/** Returns a cell without what keeps a spreadsheet from dropping its leading zeros. */
const cleanId = (cell = ""): string => cleanText(cell).replace(/^="(.*)"$|^'|^mailto:/, "$1");

export function guessIdColumns(headings: string[], below: Rows): IdColumns {
  const readColumn = (at: number) => below.map(({ cells }) => cleanId(cells[at]));
  const isFilled = (at: number) => readColumn(at).some(Boolean);
  const find = (field: IdField) => findIdHeadings(headings, field).find(isFilled);
  const all = [...Array(Math.max(0, ...below.map(({ cells }) => cells.length))).keys()];

  const isCanvas = headings.some((one) => /^SIS (User|Login) ID$/i.test(cleanText(one)));
  const isCanvasWithoutSis = headings.slice(0, 3).map(cleanText).join() === "Student,ID,Section";
  const bare = all.find((at) => isBareIdHeading(headings[at] ?? "") && isFilled(at));
  const own = isCanvas || isCanvasWithoutSis ? bare : undefined;
  const countsRows = (at: number) =>
    holdsForMost([...readColumn(at).entries()], ([row, text]) => text === String(row + 1));
  const schools = bare === undefined || bare === own || countsRows(bare) ? undefined : bare;

  const username =
    find("username") ??
    all.find((at) => guessColumnRole(headings[at] ?? "") === "name" && isLoginColumn(below, at));
  const addresses = all.filter(
    (at) =>
      at !== username &&
      !isOfParents(headings[at] ?? "") &&
      holdsForMost(readColumn(at).filter(Boolean), (text) => ADDRESS.test(text)),
  );
  return {
    id: own,
    sisId: find("sisId") ?? schools,
    username,
    email: find("email") ?? (addresses.length === 1 ? addresses[0] : undefined),
    section: find("section"),
  };
}

/** Reads a row's ids. A placeholder such as "-" is none, and neither is a formula. */
export function readIds(cells: string[], columns: IdColumns): StudentIds {
  const ids: StudentIds = {};
  for (const field of ID_FIELDS) {
    const text = cleanId(cells[columns[field] ?? -1]);
    const isId = /^[\p{L}\p{N}_]/u.test(text) && !/^(0|n\/a|null|none)$/i.test(text);
    const fits = text.length <= ID_CHARS && (field !== "email" || ADDRESS.test(text));
    if (isId && fits && !ROUNDED.test(text)) ids[field] = text;
  }
  return ids;
}

export const hasRoundedId = (cells: string[], columns: IdColumns): boolean =>
  Object.values(columns).some((at) => ROUNDED.test(cleanId(cells[at ?? -1])));

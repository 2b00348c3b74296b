/** Converts the HTML that quiz programs write into a table's cells. */

import { BOLD } from "../markup/convert";
import {
  comparesTags,
  findHtml,
  isAboutCode,
  isAboutFormatting,
  isWrappedInHtml,
  readHtmlInText,
} from "../markup/leftovers";
import type { Role, Row } from "./columns";

const CHOICES = /^(options?|wrong|match|right|accepted)$/;

/**
 * Returns a row whose cells have styles instead of HTML. A question about HTML keeps its tags,
 * unless a program has wrapped it in its own.
 */
export function convertHtmlCells(row: Row, roles: Role[]): Row {
  if (row.marked || !row.cells.some((cell) => /[<&]/.test(cell))) return row;
  const select = (wanted: RegExp) => row.cells.filter((_, at) => wanted.test(roles[at] ?? ""));
  const stem = select(/^question$/).join("\n");
  const [isWrapped, isSubject] = [isWrappedInHtml(stem), isAboutCode(stem)];
  const showsTags =
    isSubject || isAboutFormatting(stem) || comparesTags(select(/^(option|wrong)$/));
  const pictures = [...(row.pictures ?? [])];
  const cells = row.cells.map((cell, at) => {
    const role = roles[at] ?? "";
    const isChoice = CHOICES.test(role);
    if (!isChoice && role !== "question" && role !== "explanation") return cell;
    const isHtml =
      (isWrapped && isWrappedInHtml(cell)) || findHtml(cell, isChoice ? showsTags : isSubject);
    // Empty bold type is dropped later. Until then it keeps `<b>Hi</b>` from being taken for a mark.
    if (!isHtml && showsTags && role === "option" && cell.startsWith("<"))
      return BOLD + BOLD + cell;
    // The code between backticks is no HTML, and report/ flags what stands beside it.
    if (!isHtml || cell.includes("`")) return cell;
    const { text, pictures: own } = readHtmlInText(cell);
    if (role === "question") pictures.push(...own);
    else if (own.length > 0 || text === "") return cell;
    // A key is typed or compared, so it has no styles.
    return /^(right|accepted)$/.test(role) ? text.replace(/[\uFDD0-\uFDD3]/g, "") : text;
  });
  return { ...row, cells, pictures };
}

/** Reads Excel's sheets as rows of text, each cell as Excel shows it. */

import ssf from "ssf";

import {
  findAll,
  findChild,
  findChildren,
  getText,
  readOfficePart,
  readRelationships,
  type Tag,
} from "../files/xml";
import type { InputFile } from "../model";
import type { Row } from "./columns";

const BOOK = "xl/workbook.xml";
/** Far more than a question needs. A stray cell in the last column must not cost memory, so it moves here. */
const COLUMNS = 500;

interface WorkbookSheet {
  name: string;
  hidden: boolean;
  rows: (Row & { hidden?: true })[];
}

export function readSheets(files: InputFile[]): WorkbookSheet[] {
  const paths = readRelationships(files, BOOK);
  const book = readOfficePart(files, BOOK);
  const strings = findAll(readOfficePart(files, "xl/sharedStrings.xml"), "si").map(readString);
  const styles = readOfficePart(files, "xl/styles.xml");
  const own = new Map(
    findAll(styles, "numfmt").map(({ attributes }) => [
      attributes["numfmtid"],
      attributes["formatcode"],
    ]),
  );
  const formats = findChildren(findAll(styles, "cellxfs")[0]).map(
    ({ attributes: { numfmtid } }) => own.get(numfmtid) ?? Number(numfmtid ?? 0),
  );
  const date1904 = /^(1|true)$/.test(findAll(book, "workbookpr")[0]?.attributes["date1904"] ?? "");

  function shown(cell: Tag): string {
    const value = getText(findChild(cell, "v"));
    const { t: type = "n", s: style = 0 } = cell.attributes;
    if (type === "inlineStr") return readString(cell);
    if (value === "") return "";
    if (type === "s") return strings[Number(value)] ?? "";
    if (type === "b") return value === "1" ? "TRUE" : "FALSE";
    try {
      return type === "n"
        ? ssf.format(formats[Number(style)] ?? 0, Number(value), { date1904 }).trim()
        : value;
    } catch {
      return value; // a format that the library does not know
    }
  }

  return findAll(book, "sheet").map(({ attributes }) => ({
    name: attributes["name"] ?? "",
    hidden: /hidden/i.test(attributes["state"] ?? ""),
    rows: findAll(readOfficePart(files, paths.get(attributes["id"]) ?? ""), "row").map(
      (row, index) => {
        const cells: string[] = [];
        let column = -1;
        for (const cell of findChildren(row, "c")) {
          const letters = /^[A-Z]+/.exec(cell.attributes["r"] ?? "")?.[0];
          column = letters
            ? Array.from(letters).reduce((sum, one) => sum * 26 + one.charCodeAt(0) - 64, 0) - 1
            : column + 1;
          if (cell.children.length > 0)
            cells[Math.min(column, Math.max(COLUMNS, cells.length))] = shown(cell);
        }
        const read: WorkbookSheet["rows"][number] = {
          line: Number(row.attributes["r"]) || index + 1,
          cells: Array.from(cells, (one?: string) => one ?? ""),
        };
        if (/^(1|true)$/.test(row.attributes["hidden"] ?? "")) read.hidden = true;
        return read;
      },
    ),
  }));
}

/**
 * Reads a cell's text. It leaves out `rPh`, the pronunciation of Japanese text, which Excel does
 * not show.
 */
function readString(tag: Tag): string {
  return findAll(tag, /^(t|rph)$/)
    .filter(({ name }) => name === "t")
    .map(getText)
    .join("")
    .replace(/_x([0-9A-F]{4})_/gi, (_, code: string) =>
      String.fromCharCode(Number.parseInt(code, 16)),
    )
    .replace(/\r\n?/g, "\n");
}

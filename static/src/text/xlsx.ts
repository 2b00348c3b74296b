/**
 * `/ftweb/xlsx.js`: writes tables as an Excel workbook (ECMA-376). Unlike in CSV, a cell has a
 * type. So a text never becomes a formula, a date or a number.
 */

import { strToU8, zipSync } from "fflate";

export type Cell = string | number;

export interface Sheet {
  readonly name: string;
  /** The first row holds the headings. */
  readonly rows: readonly (readonly Cell[])[];
}

const SCHEMAS = "http://schemas.openxmlformats.org";
const MAIN = `${SCHEMAS}/spreadsheetml/2006/main`;
const RELATIONS = `${SCHEMAS}/officeDocument/2006/relationships`;
const TYPE = "application/vnd.openxmlformats-officedocument.spreadsheetml";

/** Excel's limits. It calls a file that exceeds them damaged. */
const NAME_CHARS = 31;
const CELL_CHARS = 32_767;

/** Style 1 is text and 2 is a heading. Format 49 keeps a cell text even after it is edited. */
const STYLES = `<styleSheet xmlns="${MAIN}">\
<fonts count="2"><font><sz val="11"/><name val="Calibri"/></font>\
<font><b/><sz val="11"/><name val="Calibri"/></font></fonts>\
<fills count="2"><fill><patternFill patternType="none"/></fill>\
<fill><patternFill patternType="gray125"/></fill></fills>\
<borders count="1"><border><left/><right/><top/><bottom/><diagonal/></border></borders>\
<cellStyleXfs count="1"><xf numFmtId="0" fontId="0" fillId="0" borderId="0"/></cellStyleXfs>\
<cellXfs count="3"><xf numFmtId="0" fontId="0" fillId="0" borderId="0" xfId="0"/>\
<xf numFmtId="49" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/>\
<xf numFmtId="49" fontId="1" fillId="0" borderId="0" xfId="0" applyNumberFormat="1" applyFont="1"/>\
</cellXfs><cellStyles count="1"><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles>\
</styleSheet>`;

/**
 * @param rtl - the first column is on the right.
 * @throws RangeError - there is no sheet, Excel allows no such name, or a text is too long.
 */
export function toXlsx(
  sheets: readonly Sheet[],
  { rtl = false }: { readonly rtl?: boolean } = {},
): Blob {
  checkNames(sheets.map(({ name }) => name));
  const texts = new Map<string, number>();
  const parts = sheets.map(({ rows }, at) => ({
    kind: "worksheet",
    path: `worksheets/sheet${at + 1}.xml`,
    xml: writeWorksheet(rows, texts, rtl),
  }));
  const strings = [...texts.keys()].map((text) => `<si><t xml:space="preserve">${text}</t></si>`);
  parts.push(
    { kind: "styles", path: "styles.xml", xml: STYLES },
    {
      kind: "sharedStrings",
      path: "sharedStrings.xml",
      xml: `<sst xmlns="${MAIN}">${strings.join("")}</sst>`,
    },
  );
  const listed = sheets.map(
    ({ name }, at) => `<sheet name="${escapeXml(name)}" sheetId="${at + 1}" r:id="rId${at + 1}"/>`,
  );
  const files = {
    "[Content_Types].xml": writeContentTypes([
      { kind: "sheet.main", path: "workbook.xml" },
      ...parts,
    ]),
    "_rels/.rels": writeRelationships([{ kind: "officeDocument", path: "xl/workbook.xml" }]),
    "xl/workbook.xml": `<workbook xmlns="${MAIN}" xmlns:r="${RELATIONS}">\
<bookViews><workbookView/></bookViews><sheets>${listed.join("")}</sheets></workbook>`,
    "xl/_rels/workbook.xml.rels": writeRelationships(parts),
    ...Object.fromEntries(parts.map(({ path, xml }) => [`xl/${path}`, xml])),
  };
  const declaration = '<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n';
  const encoded = Object.entries(files).map(
    ([path, xml]) => [path, strToU8(declaration + xml)] as const,
  );
  return new Blob([zipSync(Object.fromEntries(encoded)).slice()], { type: `${TYPE}.sheet` });
}

function checkNames(names: readonly string[]): void {
  const allowed = names.filter(
    (name) => name.length <= NAME_CHARS && !/^$|^'|'$|[\\/?*[\]:]/.test(name),
  );
  const different = new Set(allowed.map((name) => name.toLowerCase()));
  if (names.length === 0 || different.size < names.length) {
    throw new RangeError(
      `Sheets need different names of 1 to ${NAME_CHARS} characters, without \\ / ? * [ ] or :.`,
    );
  }
}

/**
 * Writes the XML of one sheet.
 *
 * @param texts - the workbook's texts with their numbers; this sheet's are added.
 */
function writeWorksheet(rows: Sheet["rows"], texts: Map<string, number>, rtl: boolean): string {
  const widths: number[] = [];
  const lines = rows.map((row, line) => {
    const cells = row.map((value, at) => {
      widths[at] = Math.min(40, Math.max(widths[at] ?? 8, String(value).length + 2));
      const place = `${toColumnName(at)}${line + 1}`;
      if (value === "") return "";
      if (Number.isFinite(value)) return `<c r="${place}"><v>${value}</v></c>`;
      const text = escapeXml(String(value));
      if (!texts.has(text)) texts.set(text, texts.size);
      return `<c r="${place}" s="${line === 0 ? 2 : 1}" t="s"><v>${texts.get(text)}</v></c>`;
    });
    return `<row r="${line + 1}">${cells.join("")}</row>`;
  });
  const columns = widths.map(
    (width, at) => `<col min="${at + 1}" max="${at + 1}" width="${width}" customWidth="1"/>`,
  );
  return `<worksheet xmlns="${MAIN}"><sheetViews>\
<sheetView workbookViewId="0" rightToLeft="${Number(rtl)}">\
<pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/></sheetView></sheetViews>\
${columns.length > 0 ? `<cols>${columns.join("")}</cols>` : ""}\
<sheetData>${lines.join("")}</sheetData></worksheet>`;
}

/** Returns A, B, … Z, AA, AB, … for 0, 1, and so on. */
function toColumnName(at: number): string {
  return (
    (at < 26 ? "" : toColumnName(Math.floor(at / 26) - 1)) + String.fromCharCode(65 + (at % 26))
  );
}

/**
 * Escapes a text for a cell. What XML cannot hold is written as `_x0001_`, so a text that looks
 * like that is escaped too.
 */
function escapeXml(text: string): string {
  if (text.length > CELL_CHARS)
    throw new RangeError(`A cell holds up to ${CELL_CHARS} characters.`);
  return text
    .replace(
      /(?![\t\n])[\p{Cc}\p{Cs}\uFFFE\uFFFF]|_(?=x[\dA-Fa-f]{4}_)/gu,
      (one) => `_x${one.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}_`,
    )
    .replace(/[<>&"]/g, (one) => `&#${one.charCodeAt(0)};`);
}

interface Part {
  readonly kind: string;
  readonly path: string;
}

function writeContentTypes(parts: readonly Part[]): string {
  const overrides = parts.map(
    ({ kind, path }) => `<Override PartName="/xl/${path}" ContentType="${TYPE}.${kind}+xml"/>`,
  );
  return `<Types xmlns="${SCHEMAS}/package/2006/content-types">\
<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>\
<Default Extension="xml" ContentType="application/xml"/>${overrides.join("")}</Types>`;
}

function writeRelationships(parts: readonly Part[]): string {
  const all = parts.map(
    ({ kind, path }, at) =>
      `<Relationship Id="rId${at + 1}" Type="${RELATIONS}/${kind}" Target="${path}"/>`,
  );
  const space = `${SCHEMAS}/package/2006/relationships`;
  return `<Relationships xmlns="${space}">${all.join("")}</Relationships>`;
}

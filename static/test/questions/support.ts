/** Makes question files, and shows what was read in a short form. */

import assert from "node:assert/strict";

import { strToU8, zipSync } from "fflate";

import type { InputFile, Report } from "../../src/questions/model";
import { readFiles } from "../../src/questions/read";

export type Content = string | Uint8Array;

export const bytesOf = (content: Content): Uint8Array =>
  typeof content === "string" ? strToU8(content) : content;

export function read(content: Content, ...others: InputFile[]): Report {
  const [report, ...more] = readFiles([{ name: "file", bytes: bytesOf(content) }, ...others]);
  assert.ok(report && more.length === 0);
  return report;
}

/** Each question as "text | option | +right option". */
export const brief = ({ questions }: Report): string[] =>
  questions.map(({ draft }) =>
    [draft.question, ...draft.options.map(({ text, right }) => (right ? "+" : "") + text)].join(
      " | ",
    ),
  );

export const codes = ({ notes, questions }: Report): string[] =>
  [...notes, ...questions.flatMap((one) => one.notes)].map(({ code }) => code);

export const zip = (files: Record<string, Content>): Uint8Array =>
  zipSync(
    Object.fromEntries(Object.entries(files).map(([name, content]) => [name, bytesOf(content)])),
  );

/** A run of a Word paragraph, with properties such as `<w:b/>`. */
export const run = (text: string, style = ""): string =>
  `<w:r><w:rPr>${style}</w:rPr><w:t xml:space="preserve">${text}</w:t></w:r>`;

/** A Word paragraph. At `level` 0 it has an automatic number, at 1 a letter. */
export function paragraph(runs: string, level?: number): string {
  const list =
    level === undefined
      ? ""
      : `<w:pPr><w:numPr><w:ilvl w:val="${level}"/><w:numId w:val="1"/></w:numPr></w:pPr>`;
  return `<w:p>${list}${runs.startsWith("<") ? runs : run(runs)}</w:p>`;
}

export const docx = (body: string[], more: Record<string, Content> = {}): Uint8Array =>
  zip({
    "word/document.xml": `<w:document><w:body>${body.join("")}</w:body></w:document>`,
    "word/numbering.xml": `<w:numbering><w:abstractNum w:abstractNumId="0"><w:lvl w:ilvl="0"><w:numFmt w:val="decimal"/></w:lvl><w:lvl w:ilvl="1"><w:numFmt w:val="lowerLetter"/></w:lvl></w:abstractNum><w:num w:numId="1"><w:abstractNumId w:val="0"/></w:num></w:numbering>`,
    ...more,
  });

const cell = (one: string): string =>
  one.startsWith("<c") ? one : `<c t="inlineStr"><is><t>${one}</t></is></c>`;

/** A cell is a text, or its XML. Style 1 is a percentage, and style 2 has leading zeros. */
export const xlsx = (...sheets: string[][][]): Uint8Array =>
  zip({
    "xl/workbook.xml": `<workbook>${sheets.map((_, at) => `<sheet name="Sheet ${at}" r:id="r${at}"/>`).join("")}</workbook>`,
    "xl/_rels/workbook.xml.rels": `<Relationships>${sheets.map((_, at) => `<Relationship Id="r${at}" Target="s${at}.xml"/>`).join("")}</Relationships>`,
    "xl/styles.xml": `<styleSheet><numFmt numFmtId="164" formatCode="000"/><cellXfs><xf numFmtId="0"/><xf numFmtId="9"/><xf numFmtId="164"/></cellXfs></styleSheet>`,
    ...Object.fromEntries(
      sheets.map((rows, at) => [
        `xl/s${at}.xml`,
        `<worksheet>${rows.map((row) => `<row>${row.map(cell).join("")}</row>`).join("")}</worksheet>`,
      ]),
    ),
  });

/** Whole numbers below a bound, the same for each seed. */
export function seeded(seed: number): (below: number) => number {
  let state = seed;
  return (below) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * below);
  };
}

/**
 * Reads the cells of any spreadsheet as text, without looking for questions. It serves the page's
 * `readTable`.
 */

import { decode } from "../files/encoding";
import {
  createEncodingNote,
  isBinary,
  isZip,
  refuseKnownFile,
  refuseKnownPackage,
} from "../files/file-types";
import { createUnzipBudget, unzip } from "../files/zip";
import { ITALIC } from "../markup/convert";
import { createNote, FileRefusal, type InputFile, LIMITS, type Sheets } from "../model";
import { isFilled } from "./columns";
import { parseRows } from "./csv";
import { readSheets } from "./xlsx";

/** A comma comes last, since it is the most likely to be part of a text. */
const SEPARATORS = ["\t", ";", "|", ","];
/** "Curie, Marie" is one cell. */
const PHRASE = /^[^,@"]*[\p{L}\p{M}.],\s[^,\d@"]+$/u;

export function readCells({ name, bytes }: InputFile): Sheets {
  try {
    if (isZip(bytes)) return readWorkbookCells(bytes);
    refuseKnownFile({ name, bytes });
    return readCsvCells(bytes);
  } catch (error) {
    return {
      sheets: [],
      notes: [error instanceof FileRefusal ? error.note : createNote("damaged", 0)],
    };
  }
}

function readWorkbookCells(bytes: Uint8Array): Sheets {
  const files = unzip(bytes, createUnzipBudget());
  refuseKnownPackage(files);
  if (!files.some(({ name }) => /^xl\/workbook\.xml$/i.test(name)))
    throw new FileRefusal("otherFile", "zip");
  const sheets = readSheets(files)
    .filter(({ hidden }) => !hidden)
    .map(({ name, rows }) => ({ name, rows: rows.filter(isFilled) }));
  // Only questions have flags and emphasis.
  for (const row of sheets.flatMap(({ rows }) => rows)) {
    delete row.doubts;
    row.cells = row.cells.map((cell) => cell.replaceAll(ITALIC, ""));
  }
  if (sheets.length === 0) throw new FileRefusal("damaged");
  return { sheets, notes: [] };
}

function readCsvCells(bytes: Uint8Array): Sheets {
  const { text, guessed } = decode(bytes, true);
  // Some schools' programs save a web page, and call it .xls.
  if (isBinary(text) || /^\s*(<[?!a-z]|[[{]\s*[{"[]|MIME-Version:)/i.test(text))
    throw new FileRefusal("otherFile", "?");
  if (text.split("\n", LIMITS.parts + 1).length > LIMITS.parts)
    throw new FileRefusal("tooManyParts", LIMITS.parts);
  const [hint = "", named] = /^"?sep=([\t;|,:])"?$/m.exec(text.slice(0, 8)) ?? [];
  const { rows, broken } = parseRows(text.slice(hint.length), named ?? guessSeparator(text));
  // A quote without its partner swallows the rows below it.
  const bad = rows.find(({ line }) => broken.has(line));
  if (bad) return { sheets: [], notes: [createNote("unreadable", bad.line, bad.cells.join(" "))] };
  return {
    sheets: [{ name: "", rows: rows.filter(isFilled) }],
    notes: guessed ? [createEncodingNote(guessed)] : [],
  };
}

function guessSeparator(text: string): string {
  const lines = text
    .slice(0, 100_000)
    .replace(/"[^"]*"/g, '""')
    .split("\n")
    .filter((line) => line.trim());
  const splits = (sign: string) =>
    lines.filter((line) => line.includes(sign) && !(sign === "," && PHRASE.test(line))).length;
  const least = Math.max(lines.length / 4, ...SEPARATORS.map((sign) => splits(sign) / 2));
  return SEPARATORS.find((sign) => splits(sign) > least) ?? "\t";
}

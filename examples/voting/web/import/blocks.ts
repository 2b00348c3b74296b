// Groups the lines of a file by what became of them.

import type { Accounted, Note, Report } from "/ftweb/questions.js";

/** The most lines without a question in one block, so that each part can be edited by itself. */
const LOOSE_LINES = 30;

export interface Block {
  line: number;
  lines: Accounted[];
  /** The lines that are another block's, but belong to its question too, as a line of keys does. */
  shared?: Accounted[];
  fate: Accounted["fate"];
  /** Its question's own doubt, or why it was skipped. */
  why: string;
  /** The notes that its question's own doubt was made of. */
  doubts?: Note[];
  /** The facts about the whole file that its question waits for. */
  facts?: string[];
  /** What was made of its key, which the teacher should see but need not confirm. */
  remark?: string;
  /** The line that this is about. */
  doubted?: number | undefined;
  /** The question as it was read, and its id once the server has it. */
  draft?: Draft;
  id?: string;
  /** The block of the file that the teacher made it from. */
  original?: Block;
  /** Its question has had a shape's correction, which its lines do not show. */
  isCorrected?: boolean | undefined;
  /** What the teacher has made of its lines, until they are read again. */
  typed?: string | undefined;
}

/** The remarks that stand beside their question. */
export const isKeyRemark = ({ code }: Note): boolean => code === "keySplit" || code === "keyCut";

export interface NoteCodes {
  FLAGS: readonly string[];
  SKIPS: readonly string[];
}

/**
 * Returns the blocks of a report in the file's order. Each line, question and skip is in one block.
 */
export function groupIntoBlocks(
  report: Report,
  codes: NoteCodes,
  say: (note: Note) => string,
): Block[] {
  const blocks = report.questions.map(({ line, draft, notes }): Block => {
    const doubts = notes.filter(({ code, fact }) => codes.FLAGS.includes(code) && !fact);
    return {
      line,
      lines: [],
      fate: "question",
      why: doubts.map(say).join(" "),
      doubts,
      facts: [...new Set(notes.flatMap(({ fact }) => fact ?? []))],
      remark: notes.filter(isKeyRemark).map(say).join(" "),
      doubted: doubts[0]?.line || line,
      draft,
    };
  });
  const owners = new Map(blocks.map((block) => [block.line, block]));
  const holders = new Map<number, Block>();
  function add(line: number, fate: Block["fate"]): Block {
    const block = { line, lines: [], fate, why: "" };
    blocks.push(block);
    return block;
  }

  let loose: Block | undefined;
  for (const one of report.source) {
    const { line, fate, owner } = one;
    let block;
    if (owner === undefined) {
      block = loose?.fate === fate && loose.lines.length < LOOSE_LINES ? loose : add(line, fate);
    } else owners.set(owner, (block = owners.get(owner) ?? add(owner, "skipped")));
    loose = owner === undefined ? block : undefined;
    block.lines.push(one);
    holders.set(line, block);
    for (const other of (one.others ?? []).flatMap((at) => owners.get(at) ?? []))
      (other.shared ??= []).push(one);
  }
  for (const note of report.notes.filter(({ code }) => codes.SKIPS.includes(code))) {
    const holder = holders.get(note.line);
    const block = holder?.fate === "skipped" ? holder : add(note.line, "skipped");
    block.doubted ??= note.line;
    block.why = `${block.why} ${say(note)}`.trim();
  }
  return blocks.sort((a, b) => a.line - b.line);
}

/**
 * Returns a block's lines without those in a key elsewhere, which may be that of many questions.
 */
export function listOwnLines({ lines }: Block): Accounted[] {
  const far = lines.findIndex(
    ({ fate, line }, at) => fate === "key" && line > (lines[at - 1]?.line ?? line) + 2,
  );
  return lines.filter(({ fate }, at) => far < 0 || at < far || fate !== "key");
}

/** Returns a block's text with the blank lines, which the source does not list. */
export function getBlockText(block: Block): string {
  const own = listOwnLines(block);
  return own
    .map(({ line, text }, at) => (line > (own[at - 1]?.line ?? line) + 1 ? `\n${text}` : text))
    .join("\n");
}

/**
 * Returns 0 for a block with a doubt of its own, 1 if skipped, 2 if unused, 3 with a remark on its
 * key, else -1. Editing a block does not move it in a list.
 */
export function rankDoubt(block: Block): number {
  const { fate, why, remark } =
    block.original && rankDoubt(block.original) >= 0 ? block.original : block;
  return [why && "question", "skipped", "unused", remark && "question"].indexOf(fate);
}

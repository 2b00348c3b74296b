/** Reads the runs of a Word paragraph: their text, and the format that they and their styles give it. */

import { findAll, findChild, findChildren, getText, type Tag } from "../files/xml";
import { MATHS } from "../markup/convert";
import { BLANK, dropPlainFormat, type FormattedRun, joinRuns } from "../markup/formatted-runs";
import { convertOmml } from "../markup/formulas";
import { isSymbolFont } from "../markup/symbol-fonts";
import type { Picture } from "../model";
import { ONLY_MARKS } from "./gaps";

export interface WordRun extends FormattedRun {
  /** What may mark an option as right, or stress a word. */
  styles: string[];
}

/** What the runs of a document refer to. */
export interface RunSources {
  targets: Map<string | undefined, string>;
  styles: Map<string | undefined, Tag>;
}

export const getValue = (tag: Tag | undefined, name: string): string | undefined =>
  findChild(tag, name)?.attributes["val"];

/** A damaged file may base a style on itself. */
const STYLE_DEPTH = 10;

/** Lists the `rpr` or `ppr` of a style, and then of those that it is based on. */
function listInherited({ styles }: RunSources, id: string | undefined, name: string): Tag[] {
  const found: Tag[] = [];
  for (let [next, depth] = [id, 0]; next !== undefined && depth < STYLE_DEPTH; depth++) {
    found.push(...findChildren(styles.get(next), name));
    next = getValue(styles.get(next), "basedon");
  }
  return found;
}

/** Returns the attributes of a setting, from the first properties that have it. */
function findSetting(properties: Tag[], name: string): Tag["attributes"] | undefined {
  for (const one of properties) {
    const setting = findChild(one, name);
    if (setting) return setting.attributes;
  }
  return undefined;
}

function isOn(properties: Tag[], name: string): boolean {
  const setting = findSetting(properties, name);
  return setting !== undefined && !/^(0|false|none|off)$/.test(setting["val"] ?? "");
}

/** A run's own properties, those of its style, and those of its paragraph's style. */
interface Layers {
  own: Tag[];
  character: Tag[];
  paragraph: Tag[];
}

/** Whether a switch is on. Two styles that both have it cancel each other out. */
const isToggled = ({ own, character, paragraph }: Layers, name: string): boolean =>
  findSetting(own, name) ? isOn(own, name) : isOn(character, name) !== isOn(paragraph, name);

const isGrey = (rgb: string) => /^auto$|^(.).\1.\1.$/i.test(rgb);

function readStyles(properties: Tag[]): string[] {
  const colour = findSetting(properties, "color")?.["val"] ?? "auto";
  const fill = findSetting(properties, "shd")?.["fill"] ?? "auto";
  const font = findSetting(properties, "rfonts")?.["ascii"] ?? "";
  return [
    ...["b", "i", "u", "highlight"].filter((name) => isOn(properties, name)),
    ...(isGrey(colour) ? [] : [`colour ${colour}`]),
    ...(isGrey(fill) ? [] : ["highlight"]),
    ...(/courier|consolas|mono|menlo/i.test(font) ? ["code"] : []),
  ];
}

/** Returns the symbol font that a text is drawn in. Word has one font for ASCII, and others beyond. */
function findSymbolFont(properties: Tag[], text: string): string | undefined {
  const fonts = properties
    .flatMap((one) => findChildren(one, "rfonts"))
    .map((one) => one.attributes);
  const slots = /[\uF020-\uF0FF]/.test(text)
    ? ["ascii", "hansi", "cs", "eastasia"]
    : [/[!-~]/.test(text) ? "ascii" : "hansi"];
  return slots
    .map((slot) => {
      const font = fonts.find((one) => one[slot] ?? one[`${slot}theme`]);
      return font?.[`${slot}theme`] ? "" : (font?.[slot] ?? "");
    })
    .find(isSymbolFont);
}

function readFormat(layers: Layers, text: string): WordRun["format"] {
  const all = [...layers.own, ...layers.character, ...layers.paragraph];
  const place = findSetting(all, "vertalign")?.["val"];
  const position = findSetting(all, "position")?.["val"] ?? "0";
  return dropPlainFormat({
    script: place === "superscript" ? "sup" : place === "subscript" ? "sub" : undefined,
    shift: Number.parseFloat(position) * (position.endsWith("pt") ? 2 : 1),
    struck: isToggled(layers, "strike") || isOn(all, "dstrike"),
    underlined: isOn(all, "u") && findSetting(all, "u")?.["val"] !== "words",
    font: findSymbolFont(all, text),
  });
}

const SIGNS: Record<string, string> = { tab: "\t", br: "\n", cr: "\n", nobreakhyphen: "-" };
const LEADER = /^(?:underscore|heavy|dot|middledot|hyphen)$/i;

function readRun(run: Tag, paragraph: Tag[], sources: RunSources, pictures: Picture[]): WordRun[] {
  const own = findChildren(run, "rpr");
  const character = listInherited(sources, getValue(own[0], "rstyle"), "rpr");
  const layers = { own, character, paragraph };
  const isPlain = own.length + paragraph.length === 0;
  if (!isPlain && isToggled(layers, "vanish")) return [];
  const styles = isPlain ? [] : readStyles([...own, ...character]);
  return findChildren(run).flatMap((part): WordRun | WordRun[] => {
    const { name, attributes } = part;
    if (name === "sym") {
      const { font = "", char = "" } = attributes;
      const text = String.fromCharCode(Number.parseInt(char, 16) || 0xfffd);
      const format = { ...readFormat(layers, ""), font: isSymbolFont(font) ? font : undefined };
      return { text, styles, format };
    }
    if (name === "ptab")
      return { text: LEADER.test(attributes["leader"] ?? "") ? BLANK : "\t", styles };
    const text = name === "t" ? getText(part) : SIGNS[name];
    if (text !== undefined)
      return { text, styles, format: isPlain ? undefined : readFormat(layers, text) };
    if (name !== "rpr") addPictures(part, sources, pictures);
    return [];
  });
}

function addPictures(part: Tag, { targets }: RunSources, pictures: Picture[]): void {
  const within = { ...part, children: [part] };
  for (const { name, attributes } of findAll(within, /^(blip|imagedata|fallback)$/)) {
    if (name === "fallback") continue;
    pictures.push({
      alt: findAll(part, "docpr")[0]?.attributes["descr"] ?? "",
      source: `/${targets.get(attributes["embed"] ?? attributes["id"]) ?? ""}`,
    });
  }
}

function readFormula(formula: Tag): WordRun {
  const text = MATHS + convertOmml(formula) + MATHS;
  const parts = findAll(formula, "r").map((run) => findChildren(run, "rpr"));
  const struck = parts.filter((own) => isOn(own, "strike") || isOn(own, "dstrike")).length;
  const format = dropPlainFormat({
    struck: struck > 0 && struck === parts.length,
    unsure: struck > 0 && struck < parts.length,
  });
  return { text, styles: [], format };
}

/** Returns a paragraph's runs, and adds its pictures to `pictures`. */
export function readRuns(paragraph: Tag, sources: RunSources, pictures: Picture[]): WordRun[] {
  const properties = findChildren(paragraph, "ppr");
  const style = getValue(properties[0], "pstyle");
  const inherited = listInherited(sources, style, "rpr");
  // Deleted text, and the second form of a drawing, are not shown.
  const runs = findAll(paragraph, /^(r|omath|del|movefrom|ppr|fallback)$/).flatMap((run) => {
    if (run.name === "omath") return readFormula(run);
    return run.name === "r" ? readRun(run, inherited, sources, pictures) : [];
  });
  if (runs.some(({ text }) => text === "\t"))
    convertLeaders(runs, [...properties, ...listInherited(sources, style, "ppr")]);
  return runs;
}

/**
 * Makes a blank of each tab that Word fills with a line or with dots. Text may run past the first
 * tab stops, so tabs and stops are paired from the end. A tab beside a label or before the marks
 * only indents.
 */
function convertLeaders(runs: WordRun[], properties: Tag[]): void {
  const stops = new Map<number, Tag["attributes"]>();
  for (const { attributes } of properties.flatMap((one) => findAll(one, "tab")))
    if (!stops.has(Number(attributes["pos"]))) stops.set(Number(attributes["pos"]), attributes);
  const leaders = [...stops]
    .filter(([, { val }]) => val !== "clear")
    .sort(([a], [b]) => b - a)
    .map(([, { leader = "" }]) => LEADER.test(leader));
  if (!leaders.includes(true)) return;
  const whole = joinRuns(runs);
  let [at, later] = [whole.length, 0];
  for (let place = runs.length - 1, run; (run = runs[place]); place--) {
    at -= run.text.length;
    if (run.text === "\n") later = 0;
    if (run.text !== "\t") continue;
    const [before, after] = [whole.slice(Math.max(0, at - 20), at), whole.slice(at + 1, at + 21)];
    const isIndent =
      /(?:^|[\n\t])\s*\(?(?:\d+|\p{L})[.)]$/u.test(before) ||
      /^\(?(?:\d+|\p{L})[.)]\s/u.test(after) ||
      ONLY_MARKS.test(after);
    if (leaders[Math.min(later++, leaders.length - 1)] && !isIndent)
      run.text = `${/\S$/.test(before) ? " " : ""}${BLANK}${/^[\p{L}\p{N}([]/u.test(after) ? " " : ""}`;
  }
}

/**
 * Whether a paragraph's end is deleted or hidden. Word then shows it as one with the next, and does
 * not count it in its list.
 */
export function isJoinedToNext(properties: Tag | undefined): boolean {
  const mark = findChildren(properties, "rpr");
  return mark.length > 0 && ["del", "movefrom", "vanish"].some((name) => isOn(mark, name));
}

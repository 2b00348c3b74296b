// Compares what a student types with the names on the list, as people/matching.py does.

import { normalizeName, resolveMergedId } from "./roll";
import type { StudentList } from "./roll";

const ACCENTS =
  /[\u0300-\u036f\u0591-\u05bd\u05bf-\u05c7\u064b-\u065f\u0670]|[\u0640'`\u02bb\u02bc\u2018]/g;
const SEPARATORS = /[\s,.;\-\u2010-\u2015\u00b7\u05be\u060c\u3001\u30fb]+/;
const PLAIN: Record<string, string> = {
  ø: "o",
  ł: "l",
  đ: "d",
  ð: "d",
  ħ: "h",
  ı: "i",
  æ: "ae",
  œ: "oe",
};

/** Returns what a name's spellings share, in any order and with or without accents. */
export function foldName(name: string): string {
  const bare = normalizeName(name).normalize("NFD").replace(ACCENTS, "").normalize();
  const words = Array.from(bare, (sign) => PLAIN[sign] ?? sign)
    .join("")
    .split(SEPARATORS);
  return words.filter(Boolean).sort().join(" ") || name;
}

/** Returns the id of the student who is meant by a name, if there is no doubt. */
export function matchName(list: StudentList, name: string): string | undefined {
  const live = Object.entries(list).filter(([, { deleted }]) => !deleted);
  const findAll = (fold: (name: string) => string): string[] => {
    const wanted = fold(name);
    return live.flatMap(([id, student]) => (fold(student.name) === wanted ? id : []));
  };
  const [exact] = findAll(normalizeName);
  const alike = exact ? [exact] : findAll(foldName);
  return new Set(alike.map((id) => resolveMergedId(list, id))).size === 1 ? alike[0] : undefined;
}

// Recognises the headings that schools give to columns of names, in the pages' five languages.

/**
 * What a column holds. A "name" is the last name beside "Vorname" or "Prénom", and the first beside
 * "Apellidos".
 */
export type ColumnRole = "first" | "last" | "name" | "full" | "student";

// The patterns match what `normalizeHeading` returns.
const FIRST =
  "(?:first|given|fore|christian)(?:names?)?|(?:vor|ruf)namen?|prenoms?|nombredepila|primernombre|الاسمال(?:اول|شخصي)";
const LAST =
  "last|(?:last|family|sur)names?|(?:nach|familien|zu)name|nomdefamille|(?:primer|segundo|1er|[12]o?)?apellidos?(?:[12]|[pm]aterno)?|(?:اسم)?العايلة|اللقب|النسب|الكنية|الشهرة|الاسمال(?:اخير|عايلي)";
const NAME = "name[sn]?|noms?|nombres?|(?:ال)?اسم(?:اء)?";
const STUDENT =
  "(?:student|pupil|learner|participant|child|eleve|etudiante?|estudiante|alumn[oa]a?)s?|schue?ler(?:in|innen|s)?|teilnehme(?:r|rin|nde)|(?:ال)?(?:طالبة?|طلاب|طالبات|تلميذة?|تلاميذ)";
const PART = `(?:${FIRST}|${LAST}|${NAME})`;
const FULL = `(?:full|display|vollstandiger|voller|vorundnach)name|nomcomplet|nombrecompleto|الاسم(?:ب?الكامل|الثلاثي|الرباعي)|${PART}(?:and|und|et|y|و)?${PART}`;

const buildHeadingPattern = (words: string): RegExp =>
  new RegExp(`^(?:${STUDENT}|legal|preferred)?(?:${words})(?:(?:of|de[ls]?)?(?:${STUDENT}))?$`);

const ROLES: [ColumnRole, RegExp][] = [
  ["first", buildHeadingPattern(FIRST)],
  ["last", buildHeadingPattern(LAST)],
  ["name", buildHeadingPattern(NAME)],
  ["full", buildHeadingPattern(FULL)],
  ["student", new RegExp(`^(?:${STUDENT})$`)],
];

/** Returns a heading without case, accents, spaces, signs, and remarks in brackets. */
const normalizeHeading = (heading: string): string =>
  heading
    .slice(0, 100)
    .normalize("NFKD")
    .toLowerCase()
    .replace(/[([].*?[)\]]|[^\p{L}\d]|ـ/gu, "");

export function guessColumnRole(heading: string): ColumnRole | undefined {
  const text = normalizeHeading(heading);
  return ROLES.find(([, pattern]) => pattern.test(text))?.[0];
}

// Recognises the headings that schools give to the columns of a list, in the pages' five languages.

import type { IdField } from "./student-ids";

/**
 * What a column holds. A "name" is the last name beside "Vorname" or "Prénom", and the first beside
 * "Apellidos".
 */
export type ColumnRole = "first" | "last" | "name" | "full" | "student";

// The patterns match what `normalizeHeading` returns.
const FIRST =
  "(?:first|given|fore|christian)(?:names?)?|(?:vor|ruf)namen?|prenoms?|nombredepila|primernombre|الاسمال(?:اول|شخصي)";
const LAST =
  "last|(?:last|family|sur|long)names?|(?:nach|familien|zu|lang)name|nomdefamille|(?:primer|segundo|1er|[12]o?)?apellidos?(?:[12]|[pm]aterno)?|(?:اسم)?العايلة|اللقب|النسب|الكنية|الشهرة|الاسمال(?:اخير|عايلي)";
const NAME = "name[sn]?|noms?|nombres?|(?:ال)?اسم(?:اء)?";
const STUDENT =
  "(?:student|pupil|learner|participant|child|eleve|etudiante?|estudiante|alumn[oa]a?)s?|schue?ler(?:in|innen|s)?|teilnehme(?:r|rin|nde)|(?:ال)?(?:طالبة?|طلاب|طالبات|تلميذة?|تلاميذ)";
const PART = `(?:${FIRST}|${LAST}|${NAME})`;
const FULL = `(?:full|display|sortable|anzeige|vollstandiger|voller|vorundnach)name|nomcomplet|nombrecompleto|الاسم(?:ب?الكامل|الثلاثي|الرباعي)|${PART}(?:and|und|et|y|و)?${PART}`;

const buildHeadingPattern = (words: string): RegExp =>
  new RegExp(`^(?:${STUDENT}|legal|preferred)?(?:${words})(?:(?:of|de[ls]?)?(?:${STUDENT}))?$`);

const ROLES: [ColumnRole, RegExp][] = [
  ["first", buildHeadingPattern(FIRST)],
  ["last", buildHeadingPattern(LAST)],
  ["name", buildHeadingPattern(NAME)],
  ["full", buildHeadingPattern(FULL)],
  ["student", new RegExp(`^(?:${STUDENT})$`)],
];

/** Returns a heading without case, accents, spaces, signs, footnotes, and remarks in brackets. */
export const normalizeHeading = (heading: string): string =>
  heading
    .slice(0, 100)
    .replace(/[¹²³⁴-⁹]/g, "")
    .normalize("NFKD")
    .toLowerCase()
    .replace(/[([].*?[)\]]|[^\p{L}\d]|ـ/gu, "");

export function guessColumnRole(heading: string): ColumnRole | undefined {
  const text = normalizeHeading(heading);
  return ROLES.find(([, pattern]) => pattern.test(text))?.[0];
}

const NUMBER = "id|no|nr|number|nummer|numero";
/** For each field, the likeliest heading comes first. Canvas's own "ID" has none of its own. */
const ID_HEADINGS: Record<IdField, RegExp[]> = {
  id: [],
  sisId: [
    /^(sis(user)?id|idnumber|idnummer|numerod(e?id|identification)|رقمالمعرف)$/,
    new RegExp(
      `^(?!participantid)((${STUDENT}|school|matrikel|matriculation|candidate|admission)(${NUMBER})|(${NUMBER}|n|رقم)(de?l?)?(${STUDENT})|matri(cul[ae]|kel)|externkey|الرقمالجامعي)$`,
    ),
  ],
  username: [
    /^(sisloginid|username|login(id|name)?|netid|(benutzer|anmelde|nutzer)name|nomdutilisateur|identifiant|(nombrede)?usuario|اسمالمستخدم)$/,
    /^(participantid|upn|userprincipalname)$/,
  ],
  email: [
    new RegExp(
      `^(${STUDENT}|school)?(e?mail(address|adresse)?|(adresse(de)?)?(courriel|e?mail)|(direccionde)?correo(electronico)?|(عنوان)?البريدالالكتروني)$`,
    ),
  ],
  section: [
    /^(sections?|seccion|الشعبة)$/,
    /^(class|form|groups?|klasse(name)?|gruppen?|classe|groupes?|clase|grupos?|الصف|الفصل)$/,
  ],
};

/** Returns the columns whose headings say that they hold a field, the likeliest first. */
export function findIdHeadings(headings: string[], field: IdField): number[] {
  const texts = headings.map((one) => (isOfParents(one) ? "" : normalizeHeading(one)));
  return ID_HEADINGS[field].flatMap((pattern) =>
    texts.flatMap((text, at) => (pattern.test(text) ? [at] : [])),
  );
}

export const isBareIdHeading = (heading: string): boolean => normalizeHeading(heading) === "id";

/** Whether a column is about somebody other than the student. */
export const isOfParents = (heading: string): boolean =>
  /parent|guardian|mother|father|teacher|tutor|eltern|erziehung|mutter|vater|lehr|responsable|p[eè]re\b|m[eè]re\b|[pm]adre|ولي/i.test(
    heading,
  );

export const isRoleHeading = (heading: string): boolean =>
  /^(roles?|rollen?|rol|الدور|الادوار)$/.test(normalizeHeading(heading));

/** Whether a column says when somebody joined or left a meeting, which she may do many times. */
export const isLogHeading = (heading: string): boolean =>
  /^(firstjoin|jointime|leavetime|useraction)$|beitritt(szeit|szeitpunkt)?$|^benutzeraktion|^heured(arrivee|edepart)|^actiondelutilisateur|^horade(entrada|salida|union)|^acciondelusuario|الانضمام/.test(
    normalizeHeading(heading),
  );

/**
 * Recognises the words that files use for answers, times and kinds, in the pages' languages and a
 * few more.
 */

import { createNote, type FoundQuestion, type Kind } from "../model";

export const RIGHT =
  "correct[aeos]{0,2}|right|richtige?|korrekte?|bonnes?|juste|corret[at]{1,2}[ao]?|goed|benar|poprawna|верно|правильный|(?:ال)?صحيحة?";
export const WRONG = "incorrect[aeos]{0,2}|wrong|falsche?|mauvaises?|distract[eo]r|(?:ال)?خاطئة?";
export const ANSWER =
  "answers?|ans|antwort(?:en)?|l(?:ö|oe?)sung(?:en)?|r[ée]ponses?|respuestas?|soluci[óo]n(?:es)?|solutions?|respostas?|risposta|antwoord|odpowied[źz]|cevap|jawaban|đáp án|ответы?|(?:正[确確]|[参參]考|标准|標準)?答案|解答|答|gabarito|відповідь|正解|정답|(?:ال)?[إا]جاب(?:ة|ات)|(?:ال)?جواب";
export const QUESTION =
  "questions?|frage|aufgabe|pregunta|pergunta|quest[ãa]o|domanda|vraag|pytanie|soru|soal|câu|вопрос|问题|問題|[题題]目|(?:ال)?سؤال";
export const OPTION =
  "options?|choices?|alternatives?|optionen|auswahl|choix|propositions?|opci[óo]n(?:es)?|op[çc][ãa]o|alternativa|opzione|вариант|选项|選項|(?:ال)?خيار(?:ات)?";
export const FEEDBACK =
  "(?:general |answer )?(?:feedback|explanations?)|why(?=\\**:)|comentário|rationale|reason(?:ing)?|justification|hints?|references?|erkl(?:ä|ae?)rung|erl(?:ä|ae?)uterung|begr(?:ü|ue?)ndung|r(?:ü|ue?)ckmeldung|explication|explicaci[óo]n|retroalimentaci[óo]n|(?:答案)?解析|解[説說]|[详詳]解|해설|explica[çc][ãa]o|spiegazione|пояснение|объяснение|giải thích|pembahasan|(?:ال)?شرح|(?:ال)?تفسير";
export const TIME =
  "time ?limit|timer?|duration|zeit(?:limit)?|dauer|temps|dur[ée]e|tiempo|tempo|(?:ال)?وقت";

/** Builds a pattern for phrases around some words, such as "the correct answer". */
export const buildVerdictPattern = (words: string): string =>
  `(?:the )?(?:(?:${ANSWER}) )?(?:${words})(?: (?:${ANSWER}|${OPTION}|one))?`;

export const MATCH =
  /\bmatch\b|\bpair\b|zuordn|ordne.* zu\b|verbinde|associe|relie[zr]?\b|relacion[ae]\b|empareja|соответстви|匹配|连线|連線|配[对對]|طابق/i;
export const ORDER =
  /\b(order|sequence|sort|arrange|reihenfolge|ordre|ordonne|orden)|порядк|排序|[顺順]序|رتب/i;
export const SECTION =
  /^[#*\s\uFDD0]*(?:(?:part|section|chapter|round(?! \d+\.\d)|teil|abschnitt|partie|parte|secci[óo]n|часть|раздел|phần|bagian|الجزء|القسم) (?:\d+|[a-h]|[ivx]+)(?=[*\uFDD0]*$|\s*[-–—:.()])|[一二三四五六七八九十]+、|第.{1,3}[章部])[^?？؟]*$/iu;

const KEY_TITLE = new RegExp(
  `answer (?:key|sheet|guide)|(?:teacher|instructor)\\S* key|mark(?:ing)? scheme|musterl(?:ö|oe)sung|l(?:ö|oe)sungs(?:schl(?:ü|ue)ssel|blatt)|solucionario|gabarito|kunci|答案|^\\P{L}*(?:(?:quiz|model|sample|suggested|clave de|hoja de|${RIGHT}) )?(?:${ANSWER}|key|corrigé|correction)(?:\\P{L}*$|\\s*[-–—(&]| (?:for|to|and|with|für|zu[mr]?|und|mit|du|des|aux|et|y|del?|${RIGHT})\\b)|[-–—:] (?:answers|solutions)\\W*$`,
  "iu",
);
export const isKeyTitle = (text: string): boolean =>
  text.length < 80 && !/[?؟？]/.test(text) && KEY_TITLE.test(text);

const TRUTHS = [
  ["True", "False"],
  ["Wahr", "Falsch"],
  ["Richtig", "Falsch"],
  ["Vrai", "Faux"],
  ["Verdadero", "Falso"],
  ["Verdadeiro", "Falso"],
  ["Vero", "Falso"],
  ["Верно", "Неверно"],
  ["Đúng", "Sai"],
  ["正确", "错误"],
  ["正確", "錯誤"],
  ["对", "错"],
  ["對", "錯"],
  ["√", "×"],
  ["صح", "خطأ"],
  ["صحيح", "خطأ"],
];
export const TRUE = new RegExp(`^(t|${TRUTHS.map(([word]) => word).join("|")})$`, "i");
export const FALSE = new RegExp(`^(f|${TRUTHS.map(([, word]) => word).join("|")})$`, "i");

/** Creates the two options of a true-or-false question, in the language of its answer. */
export function createTrueFalseOptions(answer: string): FoundQuestion["options"] {
  const own = TRUTHS.find((one) => one.some((word) => word.toLowerCase() === answer.toLowerCase()));
  // The wording must not depend on which is right.
  const pair = TRUTHS.find(([, word]) => word === own?.[1]);
  return (pair ?? ["True", "False"]).map((text, at) => ({
    text,
    right: (at === 0) === TRUE.test(answer),
  }));
}

const NUMBER_WORDS = [
  "zero one two three four five six seven eight nine ten eleven twelve",
  "null eins zwei drei vier fünf sechs sieben acht neun zehn elf zwölf",
  "zéro un deux trois quatre cinq six sept huit neuf dix onze douze",
  "cero uno dos tres cuatro cinco seis siete ocho nueve diez once doce",
  "零 一 二 三 四 五 六 七 八 九 十 十一 十二",
].map((words) => words.split(" "));

/** Returns the number up to twelve that a word names: 7 for "seven". */
export const readNumberWord = (word: string): number | undefined =>
  NUMBER_WORDS.map((words) => words.indexOf(word.toLowerCase())).find((at) => at >= 0);

/** Whether a text reads like a question, and not like a title. */
export function looksLikeQuestion(text: string): boolean {
  return (
    /[?؟？]|[:：…][*_\s]*$|_{3}|\.{3}/.test(text) ||
    /^(what|which|who|why|how|whe[nr]e?|name|explain|describe|choose|select|write|give|list)\b/i.test(
      text,
    )
  );
}

const COMMANDS = [
  "say|explain|describe|discuss|define|compare|name|list|write|give|state|translate|calculate|solve|find|draw|show|prove|evaluate|simplify|classify|identify|convert|determine|compute|express|estimate|justify|rewrite|spell|conjugate|factori[sz]e",
  "(?:erkläre|beschreibe|nenne|berechne|übersetze|bestimme|begründe|vereinfache)(?:n sie)?|gib",
  "(?:explique|calcule|nomme|identifie|simplifie|détermine|justifie)z?|décri(?:s|vez)|tradu(?:is|isez)",
  "calcula|traduce|explica|nombra|escribe|class?ifica|identifica|simplifica|convierte",
];
const COMMAND = new RegExp(`(?:^\\W*|[.,:] )(?:${COMMANDS.join("|")}) `, "i");

/** Whether a text tells students to do something: "Classify this triangle." */
export const hasCommand = (text: string): boolean => COMMAND.test(text);

/** The names that files give to kinds of question. With "usual", the options decide the kind. */
const KIND_NAMES: [RegExp, Kind | "usual"][] = [
  [/^(single(choice|answer|select)?|oneanswer|radio)$/, "single"],
  [/^(multiple(answers?|select|response)?|multiselect|checkbox(es)?|several|m[ar])$/, "multiple"],
  [
    /^(multi(ple)?choice(question)?|mcq?|choice|quiz|poll|survey|true(or)?false|tf|boolean|yesno)$/,
    "usual",
  ],
  [/^(rating|scale|likert)$/, "rating"],
  [/^rank(ing)?$/, "ranking"],
  [/^(order(ing)?|reorder|sequence|sort(ing)?|ord)$/, "ordering"],
  [/^(match(ing)?|ma?t)$/, "matching"],
  [/^num(ber|eric(al)?)?$/, "number"],
  [/^(text|freetext|open(ended)?|essay|paragraph|e)$/, "text"],
  [/^(short(answer)?|fillin(the)?blanks?|typ(ing|eanswer)|fib?|f|sa?)$/, "short"],
  [/^(word)?cloud$/, "cloud"],
  [/^(questions|qa|qanda)$/, "questions"],
  [/^(slide|description|info)$/, "slide"],
];

export function parseKind(name: string): Kind | "usual" | undefined {
  const letters = name.toLowerCase().replace(/\P{L}/gu, "");
  return KIND_NAMES.find(([pattern]) => pattern.test(letters))?.[1];
}

/**
 * Sets the time limit from "20", "20 seconds", "1:30", "1.5 min" or "1 min 30 s".
 * report/validate.ts tests the range.
 */
export function setTime(question: FoundQuestion, given: string, line: number, unit = 1): void {
  const text = given.trim().toLowerCase().replace(",", ".");
  const clock = /^(?:(\d+):)?(\d+):(\d\d)(?:\s*min\p{L}*)?$/u.exec(text);
  const spoken =
    /^(?:([\d.]+)\s*(?:m|min\p{L}*|دق\p{L}*)\.?\s*)?(?:([\d.]+)\s*(s|se[ckg]\p{L}*|ث\p{L}*)?\.?)?$/u.exec(
      text,
    );
  if (/^(0|none|no|off|-|)$/.test(text)) return;
  let seconds = NaN;
  if (clock) seconds = Number(clock[1] ?? 0) * 3600 + Number(clock[2]) * 60 + Number(clock[3]);
  else if (spoken)
    seconds =
      Number(spoken[1] ?? 0) * 60 + Number(spoken[2] ?? 0) * (spoken[1] || spoken[3] ? 1 : unit);
  if (Number.isNaN(seconds)) question.notes.push(createNote("badTime", line, given));
  else question.seconds = Math.round(seconds);
}

/** The words by which files name answers, times and kinds, in the pages' languages and a few more. */

import { type Found, type Kind, note } from "./model";

export const RIGHT =
  "correct[aeos]{0,2}|right|richtige?|korrekte?|bonnes?|juste|corret[at]{1,2}[ao]?|goed|poprawna|верно|правильный|(?:ال)?صحيحة?";
export const WRONG = "incorrect[aeos]{0,2}|wrong|falsche?|mauvaises?|distract[eo]r|(?:ال)?خاطئة?";
export const ANSWER =
  "answers?|ans|antwort(?:en)?|l[öo]sung(?:en)?|r[ée]ponses?|respuestas?|soluci[óo]n(?:es)?|solutions?|respostas?|risposta|antwoord|odpowied[źz]|cevap|jawaban|đáp án|ответы?|答案|正解|정답|(?:ال)?[إا]جاب(?:ة|ات)|(?:ال)?جواب";
export const QUESTION =
  "questions?|frage|aufgabe|pregunta|pergunta|quest[ãa]o|domanda|vraag|pytanie|soru|soal|câu|вопрос|问题|問題|(?:ال)?سؤال";
export const OPTION =
  "options?|choices?|alternatives?|optionen|auswahl|choix|propositions?|opci[óo]n(?:es)?|op[çc][ãa]o|alternativa|opzione|вариант|选项|(?:ال)?خيار(?:ات)?";
export const FEEDBACK =
  "(?:general |answer )?(?:feedback|explanations?)|rationale|reason(?:ing)?|justification|hints?|references?|erkl[äa]rung|begr[üu]ndung|r[üu]ckmeldung|explication|explicaci[óo]n|retroalimentaci[óo]n|解析|(?:ال)?شرح|(?:ال)?تفسير";
export const TIME =
  "time ?limit|timer?|duration|zeit(?:limit)?|dauer|temps|dur[ée]e|tiempo|tempo|(?:ال)?وقت";

export const TRUE = /^(t|true|wahr|richtig|vrai|verdadero|صح|صحيح)$/i;
export const FALSE = /^(f|false|falsch|faux|falso|خطأ)$/i;

/** The two options of a true-or-false question, in the language of its answer. */
export function truthOptions(answer: string): Found["options"] {
  const pairs = [
    ["Wahr", "Falsch"],
    ["Richtig", "Falsch"],
    ["Vrai", "Faux"],
    ["Verdadero", "Falso"],
    ["صح", "خطأ"],
  ];
  const pair = pairs.find((one) => one.some((word) => word.toLowerCase() === answer.toLowerCase()));
  return (pair ?? ["True", "False"]).map((text, at) => ({
    text,
    right: (at === 0) === TRUE.test(answer),
  }));
}

/** Whether a text reads like a question, and not like a title. */
export function asks(text: string): boolean {
  return (
    /[?؟？]|[:：…][*_\s]*$|_{3}|\.{3}/.test(text) ||
    /^(what|which|who|why|how|whe[nr]e?|name|explain|describe|choose|select|write|give|list)\b/i.test(
      text,
    )
  );
}

/** "usual" leaves it to the options. In "typed", the options are answers that students must not see. */
const KIND_NAMES: [RegExp, Kind | "usual" | "typed"][] = [
  [/^(single(choice|answer|select)?|oneanswer|radio)$/, "single"],
  [/^(multiple(answers?|select|response)?|multiselect|checkbox(es)?|several|m[ar])$/, "multiple"],
  [
    /^(multi(ple)?choice(question)?|mcq?|choice|quiz|poll|survey|true(or)?false|tf|boolean|yesno)$/,
    "usual",
  ],
  [/^(rating|scale|likert)$/, "rating"],
  [/^(rank(ing)?|order(ing)?|reorder|sequence|sort(ing)?)$/, "ranking"],
  [/^(text|freetext|open(ended)?|essay|paragraph|e)$/, "text"],
  [/^(shortanswer|fillin(the)?blanks?|typ(ing|eanswer)|numeric(al)?|fib?|f|sa?)$/, "typed"],
  [/^(word)?cloud$/, "cloud"],
  [/^(questions|qa|qanda)$/, "questions"],
  [/^(slide|description|info)$/, "slide"],
];

export function kindOf(name: string): Kind | "usual" | "typed" | undefined {
  const letters = name.toLowerCase().replace(/\P{L}/gu, "");
  return KIND_NAMES.find(([pattern]) => pattern.test(letters))?.[1];
}

/** Reads "20", "20 seconds", "1:30", "1.5 min" or "1 min 30 s". The check tests the range. */
export function setTime(question: Found, given: string, line: number, unit = 1): void {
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
  if (Number.isNaN(seconds)) question.notes.push(note("badTime", line, given));
  else question.seconds = Math.round(seconds);
}

/**
 * Finds the words with which a question refers to something that it does not have: options, a list,
 * a picture or a table. It knows the pages' languages and a few more.
 */

import { maskCode } from "../markup/leftovers";
import type { Code, Draft } from "../model";

/** Builds a pattern for whole phrases. `\b` knows only English letters. */
const buildPattern = (...phrases: string[]): RegExp =>
  new RegExp(
    `(?:^|[^\\p{sc=Latin}\\p{sc=Cyrillic}])(${phrases.join("|")})(?![\\p{sc=Latin}\\p{sc=Cyrillic}])`,
    "iu",
  );

/** "Which of the following is a tree?" */
const OPTIONS = buildPattern(
  "(?:which|what|who|one|all|none|each|any|two|three)(?: \\p{L}+){0,2} (?:of|among|from) (?:the following|these|the (?:options|choices|statements))",
  "(?:choose|select|pick|circle|tick|mark) (?:the (?:correct|right|best) (?:answer|option|statement)s?|all that apply|the odd one)",
  "which (?:statement|option)s? (?:is|are) (?:not )?(?:true|false|(?:in)?correct)",
  "welche[mnrs]? (?:der folgenden|dieser)|kreuzen?(?: sie)?",
  "(?:l[ae]quel(?:le)?|lesquel(?:le)?s) de ces|(?:parmi les|des) \\p{L}+ suivante?s|parmi ces|cochez",
  "cu[áa]l(?:es)? de (?:l[ao]s siguientes|est[ao]s)",
  "qua(?:l|is) d[ao]s (?:seguintes|alternativas)|assinale a alternativa|qual[ei] (?:dei|delle|tra i|tra le) seguenti",
  "из (?:следующих|перечисленн\\p{L}+)|(?:下列|以下).{0,12}(?:哪|的是)|مما (?:يلي|يأتي)|أي من (?:التالي|الآتي)",
);

/** "Translate the following sentence." In "the following year", nothing follows. */
const SEQUEL = buildPattern(
  "(?:the )?following(?= ?[.:?]| (?:code|program|snippet|sentence|word|term|passage|text|statement|equation|expression|list|item|step)s?\\b)",
  "(?:code|passage|text|sentences?|list|statements|words) (?:below|above)",
  "folgenden? (?:satz|sätze|text|wörter|begriffe|aussagen|code)",
  "(?:phrases?|texte|mots|code) (?:suivante?s?|ci-dessous)",
  "siguientes? (?:frases?|oraci[óo]n(?:es)?|texto|palabras|código)",
);

/** The singular of those, which a question's own options cannot be: "the following code". */
const EXHIBIT = buildPattern(
  "the following (?:code|program|snippet|passage|text)(?= ?[.:,?]| (?:print|output|do|return|display)s?\\b)",
  "(?:code|passage) (?:below|above)",
);

/** "Match each tree with its fruit." It is an instruction, so it begins a sentence. */
const ARRANGING =
  /(?:^|[.:!] )\W{0,3}((?:match|pair) (?:up )?(?:each|these|the(?! .{0,40}\?))\b|(?:put|place|arrange|rearrange|sort|order|rank) (?:these|the following|the \p{L}+ (?:in(?:to)?|from|by)|(?:them )?in (?:\p{L}+ ){0,2}order)\b|ordnen? .{0,80}(?:zu|reihenfolge)\b|bringen? .{0,80}reihenfolge|(?:associez?|reliez?) (?:chaque|les)|(?:classez?|ordonnez?|remettez) (?:ces|les)|(?:relacion[ae]|emparej[ae]|orden[ae]) (?:cada|l[ao]s|est[ao]s)|установите соответствие|расположите|طابق|رتب )/iu;

const FIGURE =
  "picture|image|photo(?:graph)?|figure|diagram|graph|chart|map|illustration|drawing|cartoon|screenshot|exhibit|table";
/** In "the following image formats", the word names no picture. */
const ENDS =
  "(?= ?[.,:;?!)]|$| (?:shows?|is|was|and|to|of|represents?|depicts?|illustrates?|gives|what|which|below|above)\\b)";

/** "What does the diagram below show?" */
const FIGURES = buildPattern(
  `(?:the|this) (?:\\p{L}+ )?(?:${FIGURE}) (?:below|above|shown)(?! (?:an?|the|it)\\b)`,
  `(?:the (?:following|attached|accompanying|given|above|below)|(?:in|on|at|from|does|is) this) (?:${FIGURE})${ENDS}`,
  `(?:(?:shown|pictured|depicted|marked|labell?ed) (?:in|on)|look at|refer(?:ring)? to|according to|study|us(?:e|ing)|label|complete) the (?:${FIGURE})${ENDS}`,
  `in the (?:picture|photo(?:graph)?|diagram|figure|illustration)(?= ?[.,:?])`,
  `the (?:picture|photo(?:graph)?|diagram|figure|graph|chart) shows`,
  "^(?:who|wh(?:at|ich)(?: \\p{L}+){0,2}) is this(?=\\?$)",
  "(?:in|see|from|to) (?:figure|fig\\.|table) \\d+|pictured (?:here|below|above)",
  "(?:folgenden?|obigen?|diese[mr]|nebenstehenden?) (?:abbildung|bild|grafik|diagramm|tabelle|karte)|(?:in der|zeigt die|siehe) abbildung|(?:auf dem|zeigt das) (?:bild|foto)",
  "(?:image|figure|schéma|graphique|tableau|carte|photo) (?:ci-(?:dessous|dessus|contre)|suivante?)|sur (?:cette |l['’])image|sur (?:cette|la) photo",
  "siguiente (?:imagen|figura|gr[áa]fic[ao]|tabla|mapa|diagrama)|(?:imagen|figura|gr[áa]fic[ao]|tabla) (?:siguiente|de abajo|adjunt[ao])|(?:en|observ[ae]) (?:la|esta) (?:imagen|figura|foto)(?= ?[.,:?])",
  "(?:imagem|figura|gráfico|tabela) (?:abaixo|acima|a seguir)|на (?:рисунке|картинке)|[如下][图圖]|下表",
  "(?:الصورة|الشكل|الجدول|الرسم) (?:التالية?|أدناه|أعلاه|المقابل|المجاور)",
);

/**
 * Whether a text itself has what it refers to: on further lines, as code, in quotes, or behind a
 * colon or a sentence's end, as in "Which of these is a tree: oak or ivy?"
 */
function hasOwnMaterial(text: string, phrase: string): boolean {
  const rest = text
    .slice(text.indexOf(phrase) + phrase.length)
    .replace(/[([](?:\d|choose|select)[^()[\]]{0,30}[)\]]/gi, "");
  return (
    /[\n`"“„«]/.test(text) ||
    /[:：?؟？.(–—].*[\p{L}\p{N}]/u.test(rest.slice(rest.search(/[:：?؟？.(–—]/)).slice(0, 300)) ||
    text.split(/[,;،、] ?/).length > 3 ||
    /[.:] /.test(text.slice(0, text.indexOf(phrase)).slice(20))
  );
}

/** Whether a text has lines that may be a table or a drawing, or a block of code. */
const hasDrawnFigure = (question: string): boolean =>
  /```|\|.*\||\$\$|\\begin/.test(question) || question.split("\n").length > 3;

/** Whether a picture is a thing in the question's story: "Ann has a photo. Who is in the photo?" */
const isInStory = (text: string, phrase: string): boolean =>
  phrase.startsWith("in the ") && new RegExp(`\\ban? ${phrase.slice(7)}\\b`).test(text);

/** Whether each option only names items of lists: "1-B, 2-A" or "II, I, III". */
const hasOnlyReferences = ({ options }: Draft): boolean =>
  options.every(({ text }) =>
    /^\(?(?:[a-h1-9]|[ivx]{2,4})(?:\W{1,4}(?:[a-h1-9]|[ivx]{2,4})){2,}\)?$/i.test(text),
  );

/** Returns the flag for a question that cannot be answered as it stands, and the words at fault. */
export function findMissingPart(draft: Draft): [Code, string] | undefined {
  const { kind, question, options, picture } = draft;
  // A picture may hold anything, and a slide asks nothing.
  if (picture || kind === "slide") return undefined;
  const text = maskCode(question).replaceAll("*", "");
  const figure = FIGURES.exec(text)?.[1];
  if (figure && !hasDrawnFigure(question) && !isInStory(text, figure))
    return ["missingFigure", figure];
  const patterns =
    options.length === 0 && kind !== "rating"
      ? [OPTIONS, SEQUEL, ARRANGING]
      : [
          EXHIBIT,
          ...(/^(single|multiple)$/.test(kind) && hasOnlyReferences(draft) ? [ARRANGING] : []),
        ];
  const phrase = patterns.map((one) => one.exec(text)?.[1]).find(Boolean);
  return phrase && !hasOwnMaterial(text, phrase) ? ["missingList", phrase] : undefined;
}

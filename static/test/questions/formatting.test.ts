/** Formatting that carries meaning, in Word and Excel. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { readSummaries } from "./summaries";
import { codes, docx, paragraph, read, run, zip } from "./support";

const FORMATS = {
  sup: ['<w:vertAlign w:val="superscript"/>', '<vertAlign val="superscript"/>'],
  sub: ['<w:vertAlign w:val="subscript"/>', '<vertAlign val="subscript"/>'],
  s: ["<w:strike/>", "<strike/>"],
  u: ['<w:u w:val="single"/>', "<u/>"],
  sym: ['<w:rFonts w:ascii="Symbol" w:hAnsi="Symbol"/>', '<rFont val="Symbol"/>'],
  wing: ['<w:rFonts w:ascii="Wingdings" w:hAnsi="Wingdings"/>', '<rFont val="Wingdings"/>'],
  ui: ['<w:rFonts w:ascii="Segoe UI Symbol"/>', '<rFont val="Segoe UI Symbol"/>'],
};
const NAMES = Object.keys(FORMATS);

/** Splits "10{sup:3}" into its texts, each with the name of its format. */
const splitRuns = (text: string): [string, keyof typeof FORMATS | undefined][] =>
  [...text.matchAll(/\{(\w+):([^}]*)\}|[^{]+/g)].map(([whole, name, inner]) => [
    inner ?? whole,
    name as keyof typeof FORMATS | undefined,
  ]);

const writeParagraph = (text: string): string =>
  paragraph(
    splitRuns(text)
      .map(([part, name]) => run(part, name && FORMATS[name][0]))
      .join(""),
  );

const writeDocument = (...lines: string[]) => docx(lines.map(writeParagraph));

const writeCells = (row: string[]) =>
  row.map((cell) => `<w:tc>${writeParagraph(cell)}</w:tc>`).join("");

function writeWordTable(rows: string[][]): Uint8Array {
  return docx([`<w:tbl>${rows.map((row) => `<w:tr>${writeCells(row)}</w:tr>`).join("")}</w:tbl>`]);
}

/** A cell with one format has it as its font, as in Excel. A cell may also be its XML. */
function writeWorkbook(rows: string[][], isShared = false): Uint8Array {
  const strings: string[] = [];
  function writeCell(text: string): string {
    if (text.startsWith("<c")) return text;
    const runs = splitRuns(text);
    const [only, font = ""] = runs.length === 1 ? (runs[0] ?? []) : [];
    const rich = runs.map(
      ([part, name]) => `<r>${name ? `<rPr>${FORMATS[name][1]}</rPr>` : ""}<t>${part}</t></r>`,
    );
    const content = `${only ? `<t>${only}</t>` : rich.join("")}<rPh><t>ヨミ</t></rPh>`;
    const style = `s="${NAMES.indexOf(font) + 1}"`;
    return isShared
      ? `<c t="s" ${style}><v>${strings.push(`<si>${content}</si>`) - 1}</v></c>`
      : `<c t="inlineStr" ${style}><is>${content}</is></c>`;
  }
  const sheet = rows.map((row) => `<row>${row.map(writeCell).join("")}</row>`).join("");
  const fonts = [
    "",
    ...Object.values(FORMATS).map(([, font = ""]) => font.replace("rFont", "name")),
  ];
  const styles = fonts.map((_, at) => `<xf fontId="${at}"/>`).join("");
  return zip({
    "xl/workbook.xml": '<workbook><sheet name="Quiz" r:id="r"/></workbook>',
    "xl/_rels/workbook.xml.rels": '<Relationship Id="r" Target="s.xml"/>',
    "xl/styles.xml": `<styleSheet><fonts>${fonts.map((font) => `<font>${font}</font>`).join("")}</fonts><cellXfs>${styles}<xf numFmtId="16"/></cellXfs></styleSheet>`,
    "xl/sharedStrings.xml": `<sst>${strings.join("")}</sst>`,
    "xl/s.xml": `<worksheet>${sheet}</worksheet>`,
  });
}

/** Writes a question with its options and its key in each form of Word and Excel. */
function writeInAllForms([question = "", ...rest]: string[]): Uint8Array[] {
  const options = rest.slice(0, -1);
  const rows = [
    ["Question", ...options.map((_, at) => `Option ${at + 1}`), "Answer"],
    [question, ...rest],
  ];
  const lines = options.map((text, at) => `${"abc"[at]}) ${text}`);
  return [
    writeDocument(`1. ${question}`, ...lines, `Answer: ${rest.at(-1)}`),
    writeWordTable(rows),
    writeWorkbook(rows),
    writeWorkbook(rows, true),
  ];
}

const CASES: [cells: string[], expected: string][] = [
  [["What is 2{sup:5}?", "32"], "number: What is 2⁵? | =32"],
  [["How many?", "10{sup:3}"], "number: How many? | =1e3"],
  [["How many?", "10{sup:–}{sup:3}"], "number: How many? | =1e-3"],
  [["Which?", "{sup:1}/{sub:2}", "x", "A"], "Which? | +1/2 | x"],
  [["Which?", "1{sup:1}/{sub:2}", "10{sup:3}/2", "A"], "Which? | +1 1/2 | 10³/2"],
  [["Which?", "H{sub:2}O", "2{sup:x}{sup:+1}", "A"], "Which? | +H₂O | 2^(x+1)"],
  [["Which is 1{sup:st}?", "90{sup:o}", "x", "A"], "Which is 1st? | +90° | x"],
  [["Which?", "30 {sym:m}m", "{sym:W}", "A"], "Which? | +30 μm | Ω"],
  [["Which?", "1 {sym:\uF0A3} 2", "a {wing:à} {ui:b}", "A"], "Which? | +1 ≤ 2 | a → b"],
  [["Which?", "1 \uF0A3 2", "x", "A"], "Which? | +1 ≤ 2 | x !unsureFormat"],
  [["Is {wing:Q} it?", "x", "y", "A"], "Is \uFFFD it? | +x | y !unsureFormat"],
  [["How many?", "{s:6}8"], "number: How many? | =8"],
  [["Who?", "{s:Cat} Dog"], "short: Who? | =Dog"],
  [["Which?", "x", "{s:y}", "z", "C"], "Which? | x | y | +z !unsureFormat"],
  [
    ["Why is he {s:goed} home wrong?", "x", "y", "A"],
    "Why is he home wrong? | +x | y !unsureFormat",
  ],
  [["Which?", "{s:go}/goes", "y", "A"], "Which? | +/goes | y !unsureFormat"],
  [["Bees {u:    } home.", "fly", "flies", "A"], "Bees ___ home. | +fly | flies"],
  [["Bees {u:\t} home.", "fly", "flies", "A"], "Bees ___ home. | +fly | flies"],
  [["Which{u: }one?", "x", "y", "A"], "Which one? | +x | y !unsureFormat"],
  [["A c{u: }t purrs.", "a", "u", "A"], "A c___t purrs. | +a | u"],
  [["What is {u:runs} here?", "x", "y", "A"], "What is *runs* here? | +x | y"],
  [["Which is in 4{u:7}2?", "x", "y", "A"], "Which is in 472? | +x | y !unsureFormat"],
  [["Which is in 4.{u:7}?", "x", "y", "A"], "Which is in 4.7? | +x | y !unsureFormat"],
  [["Which?", "{u:ch}air", "s{u:ch}ool", "B"], "Which? | chair | +school !unsureFormat"],
];

test("Word and Excel keep or flag the same formatting", () => {
  for (const [cells, expected] of CASES)
    for (const [form, content] of writeInAllForms(cells).entries())
      assert.deepEqual(readSummaries(content), [expected], `${cells.join()} in form ${form}`);
});

test("a filled-in blank and a struck-out key are flagged", () => {
  for (const cells of [
    ["Bees {u:   fly   } home.", "fly", "flies", "A"],
    ["How many?", "{s:6}"],
    ["Which?", "x", "y", "{s:A}"],
  ])
    for (const content of writeInAllForms(cells))
      assert.match(String(readSummaries(content)), /^[^=]*!unsureFormat/, cells.join());
});

test("a question that is struck out is left out, and reported", () => {
  const rows = [
    ["Question", "A", "B", "Answer"],
    ["{s:Old?}", "{s:x}", "{s:y}", "{s:A}"],
    ["New?", "x", "y", "B"],
  ];
  const lines = ["1. New?", "a) x", "b) y", "Answer: b", "{s:2. Old?}", "{s:a) x}", "{s:b) y}"];
  for (const content of [writeWorkbook(rows), writeWordTable(rows), writeDocument(...lines)]) {
    assert.deepEqual(readSummaries(content), ["New? | x | +y"]);
    assert.ok(codes(read(content)).includes("ignored"));
  }
  assert.deepEqual(
    readSummaries(writeDocument("1. Which?", "a) x", "{s:b) y}", "b) z", "Answer: b")),
    ["Which? | x | +z !unsureFormat"],
  );
});

test("a struck-out question gives nothing to the one above it", () => {
  const [first, third] = [
    ["1. Who barks?", "Answer: Dog"],
    ["3. Who moos?", "Answer: Cow"],
  ];
  for (const [lines, ...kept] of [
    [["2. {s:Who purrs?}", "Answer: Cat"], "short: Who purrs? | =Cat !unsureFormat"],
    [["{s:2. Who?}", "{s:a) x}", "{s:b) y}", "Answer: b"], "Who? | x | +y !unsureFormat"],
    [["{s:2. Who?}", "a) x", "b) y", "Answer: b"], "Who? | x | +y !unsureFormat"],
    [["{s:2. Why?}", "Explanation: So."], "Why? | (So.) !unsureFormat"],
    [["{s:2. Who purrs?}", "{s:Answer: Cat}"]],
  ] as const)
    assert.deepEqual(readSummaries(writeDocument(...first, ...lines, ...third)), [
      "short: Who barks? | =Dog",
      ...kept,
      "short: Who moos? | =Cow",
    ]);
  const stems = ["1. Who barks?", "{s:2. Who purrs?}", "3. Who moos?", "{s:4. Who hums?}"];
  assert.deepEqual(
    readSummaries(writeDocument(...stems, "Answers", "1. Dog", "2. Cat", "3. Cow")),
    ["short: Who barks? | =Dog", "short: Who moos? | =Cow"],
  );
});

test("Excel: a raised cell, and a fraction that has become a date", () => {
  const date = `<c s="${NAMES.length + 1}"><v>43832</v></c>`;
  const rows = [
    ["Question", "A", "B", "Answer", "Written"],
    ["Which?", "1/3", date, "B"],
    ["What?", "x", "{sup:2}", "A"],
    ["When?", "x", "y", "A", date],
  ];
  assert.deepEqual(readSummaries(writeWorkbook(rows)), [
    "Which? | 1/3 | +2-Jan !unsureFormat",
    "What? | +x | 2 !unsureFormat",
    "When? | +x | y",
  ]);
});

const STYLES = `<w:styles>
  <w:style w:styleId="Up"><w:rPr>${FORMATS.sup[0]}</w:rPr></w:style>
  <w:style w:styleId="Power"><w:basedOn w:val="Up"/></w:style>
  <w:style w:styleId="Greek"><w:basedOn w:val="Greek"/><w:rPr>${FORMATS.sym[0]}</w:rPr></w:style>
  <w:style w:styleId="Gone"><w:rPr><w:strike/></w:rPr></w:style>
  <w:style w:styleId="Line"><w:pPr><w:tabs><w:tab w:pos="3000" w:leader="dot"/></w:tabs></w:pPr></w:style>
</w:styles>`;
const TAB = "<w:r><w:tab/></w:r>";

const shift = (by: number) => `<w:position w:val="${by}"/>`;

test("Word: styles, positions, symbols and tabs", () => {
  for (const [runs, expected, style = ""] of [
    [run("Is 2") + run("5", '<w:rStyle w:val="Power"/>'), "Is 2⁵"],
    [run("Is ") + run("p", '<w:rStyle w:val="Greek"/>'), "Is π"],
    [run("Is ") + run("p", '<w:rFonts w:cs="Symbol"/>'), "Is p"],
    [run("Is ") + run("6", "<w:dstrike/>") + run("8", '<w:strike w:val="0"/>'), "Is 8"],
    [
      run("Is ", '<w:rStyle w:val="Gone"/>') + run("6") + run("8", '<w:strike w:val="0"/>'),
      "Is 8",
      "Gone",
    ],
    [run("Is 2") + run("5", shift(6)) + run(" H") + run("2", shift(-4)), "Is 2⁵ H₂"],
    [run("Is all of this", shift(6)) + run(" moved", shift(1)), "Is all of this moved"],
    [`${run("Is ")}<w:r><w:sym w:font="Symbol" w:char="F0BB"/></w:r>`, "Is ≈"],
    [run("Bees") + TAB + run("home"), "Bees ___ home", "Line"],
    [run("Bees") + TAB + run("home"), "Bees home"],
    [run("Pick one") + TAB + run("(2 marks)"), "Pick one (2 marks)", "Line"],
  ] as const) {
    const stem = paragraph(`<w:pPr><w:pStyle w:val="${style}"/></w:pPr>${runs}`);
    const body = [stem, ...["A. x", "B. y", "Answer: A"].map((line) => paragraph(line))];
    assert.deepEqual(readSummaries(docx(body, { "word/styles.xml": STYLES })), [
      `${expected} | +x | y`,
    ]);
  }
  const slight = [paragraph("1. How many?"), paragraph(run("Answer: 10") + run("3", shift(2)))];
  assert.match(String(readSummaries(docx(slight))), /!unsureFormat/);
});

test("Word does not count an option that is deleted or hidden", () => {
  for (const [mark, runs] of [
    ["<w:del/>", "<w:del><w:r><w:delText>Cow</w:delText></w:r></w:del>"],
    ["<w:vanish/>", run("Cow", "<w:vanish/>")],
  ] as const) {
    const gone = paragraph(runs, 1).replace("</w:pPr>", `<w:rPr>${mark}</w:rPr></w:pPr>`);
    const [stem, key] = [paragraph("Which barks?", 0), paragraph("Answer: b")];
    assert.deepEqual(
      readSummaries(docx([stem, paragraph("Cat", 1), gone, paragraph("Dog", 1), key])),
      ["Which barks? | Cat | +Dog"],
    );
  }
});

test("a line to write on is no blank, whether it is typed or underlined", () => {
  const reason = "It is less dense than water.";
  for (const [text = "", ...expected] of [
    [`1. Explain why ice floats. @\nAnswer: ${reason}`, `Explain why ice floats. | (${reason})`],
    [`1. Why? @ @\n@ @\nAnswer: ${reason}`, `Why? | (${reason})`],
    [`1. Explain why: @\nAnswer: ${reason}`, `Explain why: ___ | (${reason})`],
    ["1. Who barks? @ (2 marks)\nAnswer: Dog", "short: Who barks? (2 marks) | =Dog"],
    ["1. Who barks? @\na) Cat @\nb) Dog @\nAnswer: Dog", "Who barks? | Cat | +Dog"],
    ["@ 1. Who barks?\n@ a) Cat\n@ b) Dog\nAnswer: b", "Who barks? | Cat | +Dog"],
    [
      "@1. Ice floats.\n@ 2. Iron floats.\nAnswers\n1. True\n2. False",
      "Ice floats. | +True | False",
      "Iron floats. | True | +False",
    ],
    ["1. The vet is Dr. @\nAnswer: Oke", "short: The vet is Dr. ___ | =Oke"],
    ["1. Ice is cold. @ is hot.\nAnswer: Fire", "short: Ice is cold. ___ is hot. | =Fire"],
    ["1. I won. @\na) Bravo\nb) Sorry\nAnswer: a", "I won. ___ | +Bravo | Sorry"],
  ]) {
    const word = writeDocument(...text.replaceAll("@", "{u:\t\t}").split("\n"));
    for (const content of [text.replaceAll("@", "___"), word])
      assert.deepEqual(readSummaries(content), expected, text);
  }
});

/** Word documents. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { brief, codes, type Content, docx, paragraph, read, run } from "../support";

const BARKS = "Which barks? | Cat | +Dog";
const PNG = "data:image/png;base64,AQID";

function expect(content: Content, questions: string[], reported?: string[]): void {
  const report = read(content);
  const message = typeof content === "string" ? content : undefined;
  assert.deepEqual(brief(report), questions, message);
  if (reported) assert.deepEqual(codes(report), reported, message);
}

const table = (rows: string[][]) =>
  `<w:tbl>${rows.map((row) => `<w:tr>${row.map((cell) => `<w:tc>${paragraph(cell)}</w:tc>`).join("")}</w:tr>`).join("")}</w:tbl>`;

test("Word's lists, styles, pictures, formulas and tables", () => {
  for (const style of [
    "<w:b/>",
    '<w:u w:val="single"/>',
    '<w:highlight w:val="yellow"/>',
    '<w:color w:val="FF0000"/>',
  ]) {
    const question = [
      paragraph(run("Which barks?", "<w:b/>"), 0),
      paragraph("Cat", 1),
      paragraph(run("Dog", style), 1),
    ];
    expect(docx([...question, ...question]), [BARKS, BARKS], ["guessedMark", "guessedMark"]);
    expect(
      docx([
        paragraph("1. Which barks?"),
        paragraph(run("A. Cat\t") + run("B.", style) + run(" Dog")),
      ]),
      [BARKS],
      ["guessedMark"],
    );
  }
  const formula =
    "<m:oMath><m:f><m:num><m:r><m:t>1</m:t></m:r></m:num><m:den><m:r><m:t>2</m:t></m:r></m:den></m:f></m:oMath>";
  const stem = `${run("Is it ")}${run("not ", "<w:b/>")}<w:del>${run("old")}</w:del>${run("SECRET", "<w:vanish/>")}${run("x")}${run("2", '<w:vertAlign w:val="superscript"/>')}`;
  const picture = '<w:r><w:drawing><wp:docPr descr="A"/><a:blip r:embed="r1"/></w:drawing></w:r>';
  const media = {
    "word/_rels/document.xml.rels":
      '<Relationships><Relationship Id="r1" Target="media/a.png"/></Relationships>',
    "word/media/a.png": Uint8Array.of(1, 2, 3),
  };
  const report = read(
    docx(
      [
        paragraph(stem, 0),
        paragraph(picture),
        paragraph(formula, 1),
        paragraph("2", 1),
        paragraph(run("Answer: ", "<w:b/>") + run("a")),
      ],
      media,
    ),
  );
  assert.deepEqual(brief(report), ["Is it **not** x² | +$\\frac{1}{2}$ | 2"]);
  assert.deepEqual(report.questions[0]?.draft.picture, { alt: "A", source: PNG });
  expect(
    docx([
      table([
        ["Question", "A", "B", "Answer"],
        ["Which barks?", "Cat", "Dog", "B"],
      ]),
    ]),
    [BARKS],
    [],
  );
  expect(
    docx([
      table([
        ["1", "Which barks?"],
        ["a)", "Cat"],
        ["b)", "Dog"],
      ]),
      paragraph("Answer key"),
      table([
        ["Question", "Answer"],
        ["1", "B"],
      ]),
    ]),
    [BARKS],
  );
});

test("the teacher picks the columns of a table whose header is unknown", () => {
  const rows = [
    ["Kysymys", "Oikea", "Väärä", "Väärä"],
    ["Kuka?", "Koira", "Kissa", "Kana"],
    ["Missä?", "Kotona", "Ulkona", "Puussa"],
  ];
  const report = read(docx([paragraph("Koe"), table(rows)]));
  assert.deepEqual(
    [codes(report), report.table?.sure, report.source.length],
    [["noHeader"], false, 4],
  );
});

test("a text box is read once, and a key may be a table", () => {
  const box = `<w:txbxContent>${["1. Which barks?", "a) Cat", "b) Dog"].map((one) => paragraph(one)).join("")}</w:txbxContent>`;
  const drawing = paragraph(
    `<w:r><mc:Choice>${box}</mc:Choice><mc:Fallback>${box}</mc:Fallback></w:r>`,
  );
  expect(
    docx([
      drawing,
      table([
        ["Question", "Answer"],
        ["1", "B"],
      ]),
    ]),
    [BARKS],
    [],
  );
});

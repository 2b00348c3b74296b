/** Which marks typed text has. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { parse, type Mark, type Piece } from "../../src/text/markup";

const QUESTION: Mark[] = ["code", "emphasis", "maths"];
const CHAT: Mark[] = ["code", "links"];

function brief(pieces: readonly Piece[]): string {
  const one = (piece: Piece): string =>
    typeof piece === "string"
      ? piece
      : `⟦${piece.kind} ${"inside" in piece ? brief(piece.inside) : piece.text}⟧`;
  return pieces.map(one).join("");
}

function check(marks: Mark[], cases: Record<string, string>): void {
  for (const [typed, shown] of Object.entries(cases))
    assert.equal(brief(parse(typed, marks)), shown);
}

test("ordinary text is left alone", () => {
  const texts = [
    ["=$A$1+$B$2", "=SUM($A$1:$B$2)", "=$A:$A", "=A$1*$B2", "echo $HOME/$USER", "$PATH:$HOME"],
    ["${a}${b}", "f($a,$b)", "$a[$i]", 'echo "$a" "$b"', "$('a').add($('b'))", "$a->$b", "A$+B$"],
    ["5$/6$", "5$-6$", "$5 and $10", "$5-$10", "$20,000 and $30,000", "$ or $$ or $$$", "$ x $"],
    ["2*3*4", "2**3**2", "a * b * c", "(a+b)*(c+d)*(e)", "*.txt or *.py", "COUNT(*), SUM(*)"],
    ["f(*args, **kwargs)", "int *p, *q;", "/*note*/", "a*b*", "***", "* one\n* two", "*a\nb*"],
    ["snake_case_name", "__init__", "_x_", "C:\\dir\\new", "C:\\*.txt", "C:\\$Bin", "\\\\host\\n"],
    [
      "<b>x</b>",
      "&amp;",
      "[a](b)",
      "# one",
      "don`t, won`t",
      "```",
      "```\nopen",
      "http://a.example",
    ],
    ['What does this print?\nfor i in range(2):\n    print("a")\nprint("b")'],
  ];
  for (const text of texts.flat()) assert.deepEqual(parse(text, QUESTION), [text]);
});

test("maths follows Pandoc's rule", () => {
  check(QUESTION, {
    "radius $r$.": "radius ⟦maths r⟧.",
    "$5 or $x$": "$5 or ⟦maths x⟧",
    "H$_2$O, the $n$th, Na$^+$K": "H⟦maths _2⟧O, the ⟦maths n⟧th, Na⟦maths ^+⟧K",
    "$a*b*c$ $-1$ $\\$5$": "⟦maths a*b*c⟧ ⟦maths -1⟧ ⟦maths \\$5⟧",
    "$$x^2$$": "⟦display x^2⟧",
    "$$\na \\\\ b\n$$": "⟦display \na \\\\ b\n⟧",
    半径$r$の円: "半径⟦maths r⟧の円",
    "\\$x\\$ \\*a\\* \\`b\\`": "$x$ *a* `b`",
  });
});

test("code keeps all that is in it", () => {
  check(QUESTION, {
    "Is `*a* $b$ \\*` so?": "Is ⟦code *a* $b$ \\*⟧ so?",
    "`` a`b ``": "⟦code a`b⟧",
    "Why?\n```python\nif a:\n\n    b('```')\n```\nSay.": "Why?\n⟦block if a:\n\n    b('```')⟧Say.",
    "A · ```\na\nb```, B": "A · ⟦block a\nb⟧, B",
    "```a = 1\nb = 2```": "⟦block a = 1\nb = 2⟧",
  });
});

test("bold and italics enclose words", () => {
  check(QUESTION, {
    "**Not** *this*, ***both***": "⟦strong Not⟧ ⟦em this⟧, ⟦strong ⟦em both⟧⟧",
    "**a *b* `**` $c$.**": "⟦strong a ⟦em b⟧ ⟦code **⟧ ⟦maths c⟧.⟧",
    "**a *b***": "⟦strong a ⟦em b⟧⟧",
    "これは**違う**です": "これは⟦strong 違う⟧です",
  });
});

test("only web addresses are links, without the punctuation around them", () => {
  check(CHAT, {
    "(see https://a.example/b_(c)?d=1).": "(see ⟦link https://a.example/b_(c)?d=1⟧).",
    "www.a.example、http://10.0.0.1:8000/": "⟦link www.a.example⟧、⟦link http://10.0.0.1:8000/⟧",
    "`http://a.example`": "⟦code http://a.example⟧",
  });
  const plain = ["javascript:alert(1)", "data:text/html,a", "https://a.example@b.example", "www."];
  for (const text of [...plain, "http://", "**a** $b$ \\$c"])
    assert.deepEqual(parse(text, CHAT), [text]);
});

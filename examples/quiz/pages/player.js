/**
 * The page on every phone: takes the answers, and checks the key at the reveal.
 *
 * @module
 */

import { connect, sha256 } from "/ftweb/client.js";
import { byId, errorInWords, setAttribute, setChildren, setText, showStatus } from "/ftweb/kit.js";
import { createQuestion, rightOptions } from "./lib/quiz.js";

/**
 * @typedef {import("./lib/quiz.js").Quiz} Quiz
 * @typedef {import("./lib/quiz.js").State} State
 */

const ANSWERED = "quiz.answered";

/** @type {import("/ftweb/client.js").Connection | null} */
let connection = null;
/** @type {Quiz | null} */
let quiz = null;
/** The quiz whose questions are on the page. */
let drawn = "";
/** @type {ReturnType<typeof createQuestion>[]} */
let questions = [];
/** Answers that the state does not show yet, by question. @type {Map<number, number>} */
const sending = new Map();
/**
 * The commitment when this device first answered, in any tab. A dishonest host could swap in
 * another, with a key to match.
 */
let answered = "";

function recall() {
  try {
    return localStorage.getItem(ANSWERED) ?? answered;
  } catch {
    return answered; // storage is blocked: it lasts as long as the page
  }
}

/** @param {string} commitment */
function remember(commitment) {
  answered = commitment;
  try {
    localStorage.setItem(ANSWERED, commitment);
  } catch {
    // as above
  }
}

/**
 * @param {number} question
 * @param {number} option
 */
async function answer(question, option) {
  if (!connection || !quiz) return;
  const { commitment } = quiz;
  if (Object.keys(recorded()).length === 0) remember(commitment);
  sending.set(question, option);
  setAttribute(byId("problem"), "hidden", true);
  render();
  try {
    await connection.send({ type: "answer", quiz: commitment, question, option });
  } catch (error) {
    setText(byId("problem"), errorInWords(error));
    setAttribute(byId("problem"), "hidden", false);
    if (sending.get(question) === option) sending.delete(question);
    render();
  }
}

/** @returns {Record<string, number>} */
function recorded() {
  return quiz?.mine ?? {};
}

function render() {
  setAttribute(byId("empty"), "hidden", quiz !== null);
  if (!quiz) return;
  if (drawn !== quiz.commitment) {
    drawn = quiz.commitment;
    sending.clear();
    questions = quiz.questions.map((one, index) => createQuestion(one, index, (option) => void answer(index, option)));
    setChildren(byId("questions"), questions.map(({ element }) => element));
  }
  const mine = recorded();
  const right = rightOptions(quiz);
  for (const [index, question] of questions.entries()) {
    if (mine[index] === sending.get(index)) sending.delete(index);
    const waits = right === null ? sending.get(index) : undefined;
    const chosen = waits ?? mine[index];
    question.update({
      chosen,
      right: right?.[index],
      note(option) {
        if (option === right?.[index]) return option === chosen ? "Correct" : "Correct answer";
        if (option !== chosen) return "";
        if (right) return "Your answer";
        return waits === undefined ? "Recorded" : "Sending…";
      },
    });
  }
  const hits = right?.filter((option, index) => option === mine[index]).length;
  const done = questions.filter((_, index) => mine[index] !== undefined).length;
  setText(byId("score"), `${hits ?? done} of ${questions.length} ${right ? "correct" : "answered"}`);
  setAttribute(byId("score"), "data-final", right !== null);
}

/** Checks the revealed key against the commitment from before the first answer. */
async function check() {
  const note = byId("checked");
  setAttribute(note, "hidden", quiz?.key === null);
  if (!quiz || quiz.key === null) return;
  const { key, commitment } = quiz;
  const before = (Object.keys(recorded()).length > 0 && recall()) || commitment;
  try {
    const honest = (await sha256(key)) === before;
    setAttribute(note, "data-honest", honest ? "yes" : "no");
    setText(
      note,
      honest
        ? "Checked: this answer key was fixed before the quiz began."
        : "Careful: this is not the answer key with which the quiz began.",
    );
  } catch {
    setText(note, "The answer key could not be checked. Reload the page to try again.");
  }
}

try {
  connection = await connect();
  setText(byId("empty-title"), "No quiz yet.");
  setText(byId("empty-text"), "The questions will appear here.");
  connection.onStatus((status) => showStatus(status, { "taking-over": "Switching host, answers are kept" }));
  connection.onState((value) => {
    const before = quiz;
    quiz = /** @type {State} */ (value).quiz;
    // Check first: a forged key may make rendering throw.
    if (quiz?.key !== before?.key || quiz?.commitment !== before?.commitment) void check();
    render();
  });
} catch (error) {
  setText(byId("empty-title"), "Not joined");
  setText(byId("empty-text"), errorInWords(error));
}

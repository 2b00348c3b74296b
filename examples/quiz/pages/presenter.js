/**
 * The presenter's page: starts a quiz, seals its key, shows who has answered, reveals the key.
 *
 * @module
 */

import { connect, sha256 } from "/ftweb/client.js";
import { byId, createJoin, errorInWords, guardClicks, setAttribute, setChildren, setText, showStatus } from "/ftweb/kit.js";
import { createComposer } from "./lib/composer.js";
import { createQuestion, rightOptions, writeKey } from "./lib/quiz.js";

/**
 * @typedef {import("./lib/quiz.js").Quiz} Quiz
 * @typedef {import("./lib/quiz.js").State} State
 */

/** @type {import("/ftweb/client.js").Connection | null} */
let connection = null;
/** @type {Quiz | null} */
let quiz = null;
/** The quiz whose questions are on the page. */
let drawn = "";
/** @type {ReturnType<typeof createQuestion>[]} */
let questions = [];
/** The quiz that "New quiz" dismissed. */
let done = "";
/** How many devices are here, besides this one. */
let present = 0;
const join = createJoin("Join the quiz");
byId("writing").append(createComposer((drafts) => attempt(() => start(drafts))));

/** @param {import("./lib/composer.js").Draft[]} drafts */
async function start(drafts) {
  if (!connection) return;
  const key = writeKey(drafts.map(({ right }) => right));
  await connection.send({
    type: "start",
    questions: drafts.map(({ question, options }) => ({ question, options })),
    commitment: await sha256(key),
    sealed: await connection.seal(key),
  });
}

async function reveal() {
  if (!connection || !quiz) return;
  const { commitment, sealed } = quiz;
  await connection.send({ type: "reveal", quiz: commitment, key: await connection.open(sealed) });
}

/** @param {() => Promise<void>} act */
async function attempt(act) {
  const problem = byId("problem");
  setAttribute(problem, "hidden", true);
  try {
    await act();
  } catch (error) {
    setText(problem, errorInWords(error));
    setAttribute(problem, "hidden", false);
  }
}

function render() {
  const composing = quiz === null || quiz.commitment === done;
  setAttribute(byId("writing"), "hidden", !composing);
  setAttribute(byId("running"), "hidden", composing);
  if (!quiz || composing) return;
  if (drawn !== quiz.commitment) {
    drawn = quiz.commitment;
    questions = quiz.questions.map((question, index) => createQuestion(question, index, null));
    setChildren(byId("questions"), questions.map(({ element }) => element));
  }
  const right = rightOptions(quiz);
  const answers = Object.values(quiz._of ?? {});
  for (const [index, question] of questions.entries()) {
    question.update({
      chosen: undefined,
      right: right?.[index],
      note: (option) => (right ? String(answers.filter((one) => one[index] === option).length) : ""),
    });
  }
  const complete = answers.filter((one) => Object.keys(one).length === questions.length).length;
  setText(byId("progress"), `${complete} of ${Math.max(complete, present)} have finished`);
  setAttribute(byId("reveal"), "hidden", right !== null);
  setAttribute(byId("again"), "hidden", right === null);
}

guardClicks();
byId("reveal").addEventListener("click", () => void attempt(reveal));
byId("again").addEventListener("click", () => {
  done = quiz?.commitment ?? "";
  render();
});
try {
  connection = await connect();
  if (!connection.presenter) throw new Error("Open this page by the presenter's link, which the terminal shows.");
  byId("side").prepend(join.element);
  connection.onStatus((status) => {
    showStatus(status);
    if (connection) join.update(connection);
    present = status.participants - 1;
    render();
  });
  connection.onState((value) => {
    quiz = /** @type {State} */ (value).quiz;
    render();
  });
} catch (error) {
  setText(byId("problem"), errorInWords(error));
  setAttribute(byId("problem"), "hidden", false);
}

// Adds the questions of a file to the server, as new lessons.

import { explain } from "../lib/words.js";
import { newTag, toMessage } from "./drafts.js";

const LESSON_QUESTIONS = 50;
const TITLE_CHARS = 70;
/** A connection may have 64 requests pending, and send 100 a second. The page's others need room too. */
const AT_ONCE = 32;
const PER_SECOND = 80;
/** The server's reasons for which no further question would fit either. */
const FULL = ["no_room", "too_many_lessons", "state_too_large"];

/**
 * @typedef {import("/ftweb/questions.js").Report} Report
 * @typedef {import("/ftweb/questions.js").Checked & {id: string, lesson: string, problem: string}} Added
 *   `problem` says why its picture is missing.
 * @typedef {{report: Report, lessons: string[], added: Added[], refused: {line: number, why: string}[], stopped?: {line: number, why: string}}} Outcome
 */

/**
 * Sends many requests at once. The server takes them in order.
 *
 * @param {VotingConnection} connection
 * @param {Report} report
 * @param {() => boolean} advance is called for each question, and returns false to stop.
 * @returns {Promise<Outcome>}
 */
export async function addLessons(connection, report, advance) {
  /** @type {Outcome} */
  const outcome = { report, lessons: [], added: [], refused: [] };
  /** @type {Promise<unknown>[]} */
  const sent = [];
  /** @param {number} line @param {unknown} error */
  function fail(line, error) {
    if (FULL.includes(Object(error).code)) outcome.stopped ??= { line, why: explain(error) };
    else outcome.refused.push({ line, why: explain(error) });
  }
  let [lesson, due] = ["", 0];
  for (const [at, question] of report.questions.entries()) {
    if (outcome.stopped || !advance()) break;
    try {
      if (at % LESSON_QUESTIONS === 0) {
        const created = await connection.send({ type: "create_lesson", tag: newTag(), title: titleOf(report, at) });
        outcome.lessons.push((lesson = Object(created).lesson_id));
      }
      const { message, problem } = await messageOf(connection, question.draft);
      await sent[at - AT_ONCE];
      // A hidden tab's timers fire once a second, so it may catch up on a second's worth.
      due = Math.max(due + 1000 / PER_SECOND, performance.now() - 1000);
      await new Promise((resolve) => (due > performance.now() ? setTimeout(resolve, due - performance.now()) : resolve(0)));
      const added = { ...question, id: `p${message.tag}`, lesson, problem };
      sent.push(connection.send({ ...message, lesson_id: lesson, open: false }).then(() => outcome.added.push(added), (error) => fail(question.line, error)));
    } catch (error) {
      outcome.stopped ??= { line: question.line, why: explain(error) };
    }
  }
  await Promise.all(sent);
  const used = new Set(outcome.added.map((one) => one.lesson));
  for (const lesson_id of outcome.lessons.filter((one) => !used.has(one))) await connection.send({ type: "delete_lesson", lesson_id });
  return { ...outcome, lessons: outcome.lessons.filter((one) => used.has(one)) };
}

/** @param {Report} report @param {number} at the lesson's first question. */
function titleOf({ title, file, questions }, at) {
  const name = [...(title || file.replace(/^.*\/|\.\w+$/g, ""))];
  const parts = Math.ceil(questions.length / LESSON_QUESTIONS);
  if (parts === 1 && name.length <= 80) return name.join("");
  return name.slice(0, TITLE_CHARS).join("") + (name.length > TITLE_CHARS ? "…" : "") + (parts > 1 ? ` ${at / LESSON_QUESTIONS + 1}/${parts}` : "");
}

/** A picture that cannot be used does not cost its question. @param {VotingConnection} connection @param {Draft} draft */
async function messageOf(connection, draft) {
  try {
    return { message: await toMessage(connection, draft), problem: "" };
  } catch (error) {
    return { message: await toMessage(connection, { ...draft, picture: undefined }), problem: explain(error) };
  }
}

// What names and quizzes add to a phone's page: the name, the verdict and the final score. No vote
// waits for this module, so it is not part of the first download.

import { loadStyles } from "/ftweb/client.js";
import { byId, h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { listMarkedRounds, rightAnswer } from "./marks.js";
import { describePairs } from "./matching.js";
import { createName } from "./name.js";
import { Pace, verdictOf } from "./paced.js";
import { same } from "./polls.js";
import { describeOrder } from "./ranking.js";
import { rich } from "./rich.js";
import { watchKeys } from "./seen-keys.js";
import { UnsentBallots } from "./unsent.js";
import { t } from "./words.js";

/** @param {VotingConnection} connection @param {() => void} render @returns {Promise<PhoneHooks>} */
export async function addQuiz(connection, render) {
  // Better unstyled than missing.
  await Promise.all(["/name.css", "/quiz.css", "/verdict.css"].map((path) => loadStyles(path).catch(() => {})));
  const unsent = new UnsentBallots(connection);
  const [verdict, pace] = [createVerdict(), new Pace(render, unsent)];
  byId("quiz").append(verdict.element, verdict.note, createName(connection), createFinalScore(connection));
  return {
    step: (state) => pace.step(state),
    restrict: watchKeys(connection),
    draw(state, current, shown, aside) {
      unsent.follow(shown, aside ? undefined : state.polls[current ?? ""]);
      verdict.draw(state, current);
      pace.draw(state, shown, aside);
    },
  };
}

/** @param {Score} score */
const standing = ({ points, place }) =>
  t("points", points) + (place ? ` · ${t("place", place)}` : "");

/**
 * Finds out whether a round counts and, if this phone has left it out, which earlier answer does.
 *
 * @param {Record<string, Poll>} polls
 * @param {string} id
 * @param {Lesson["scores"] & {chosen?: Record<string, string>} | undefined} scores
 */
function findStanding(polls, id, scores) {
  const marked = listMarkedRounds(polls, id, scores?.chosen ?? {});
  const { commitment, first, practice, mine } = polls[id] ?? {};
  // A round that ftweb 1.2 made is marked from its first vote on.
  const counts = !commitment || marked.includes(id) || (!!first && practice === undefined);
  const before = mine ? [] : marked.slice(0, Math.max(0, marked.indexOf(id)));
  return { counts, earlier: before.map((one) => polls[one]).filter((poll) => poll?.commitment && poll.mine).pop() };
}

/** Options may have commas, so an order or pairs get a line each. @param {Poll} poll @param {string[]} right */
function describeKey(poll, right) {
  if (poll.kind === "ordering") return `\n${describeOrder(poll, right, "\n")}`;
  return poll.kind === "matching" ? `\n${describePairs(poll, right)}` : ` ${rightAnswer(poll)}`;
}

/** Says whether the answer to a quiz question was right, and what it has won. */
function createVerdict() {
  const element = h("div", { class: "verdict", role: "status", "data-testid": "verdict" });
  const note = h("p", { class: "soft", role: "status", "data-testid": "round-note", hidden: true });
  /** @type {string[]} */
  let drawn = [];
  /** @param {VotingState} state @param {string | null} current */
  function draw({ polls, lessons, lesson }, current) {
    const poll = polls[current ?? ""];
    const { scores, gained } = lessons[lesson] ?? {};
    const { counts, earlier } = findStanding(polls, current ?? "", scores);
    const remark = earlier ? t(poll?.right ? "earlierCounts" : "earlierStands", earlier.round ?? 1) : counts ? "" : t("roundUnmarked");
    setText(note, remark);
    note.hidden = !remark;
    /** @type {string[]} */
    let lines = [];
    if (poll?.right) {
      const verdict = verdictOf(earlier?.mine ? { ...poll, mine: earlier.mine } : poll);
      lines = [
        t(verdict),
        scores?.mine && gained?.poll_id === current ? t("gained", gained.mine ?? 0) : "",
        verdict === "correct" ? "" : `${t("rightAnswer")}:${describeKey(poll, poll.right)}`,
        scores?.mine ? t("total", standing(scores.mine)) : "",
      ];
      setAttribute(element, "data-verdict", verdict);
      setAttribute(byId("place"), "data-verdict", verdict);
      setAttribute(element, "data-right", verdict === "correct");
      if (!drawn.length) scrollTo(0, 0);
    }
    if (!same(lines, drawn))
      element.replaceChildren(
        ...lines.map((line) =>
          h("p", { hidden: !line }, ...(poll?.kind === "short" ? [line] : rich(line))),
        ),
      );
    drawn = lines;
  }
  return { element, note, draw };
}

/** @param {VotingConnection} connection */
function createFinalScore(connection) {
  const [medal, line] = [h("b", { class: "medal", "aria-hidden": "true" }), h("p")];
  const title = h("h2", {}, t("finalScore"));
  const element = h("div", { class: "card final", role: "status", "data-testid": "final-score" });
  connection.onState(({ run, lessons, lesson }) => {
    const score = run.finale && lessons[lesson]?.scores.mine;
    setChildren(
      element,
      !score ? [] : score.place && score.points ? [medal, title, line] : [title, line],
    );
    if (!score) return;
    setText(medal, score.place ?? "");
    setAttribute(medal, "data-place", score.place);
    setText(line, standing(score));
  });
  return element;
}

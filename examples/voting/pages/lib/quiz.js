// What names and quizzes add to a phone's page: the name, the verdict and the last screen. No vote
// waits for this module, so it is not part of the first download.

import { loadStyles } from "/ftweb/client.js";
import { byId, h, setAttribute, setText } from "/ftweb/kit.js";
import { addEarlier } from "./earlier.js";
import { fillEarlierAnswer } from "./earlier-answers.js";
import { describeScore, LastScreen } from "./last-screen.js";
import { hasWrongForm, listMarkedRounds, replacesEarlierRounds, rightAnswer } from "./marks.js";
import { describePairs } from "./matching.js";
import { createName } from "./name.js";
import { Pace, verdictOf } from "./paced.js";
import { same } from "./polls.js";
import { describeOrder } from "./ranking.js";
import { rich } from "./rich.js";
import { watchKeys } from "./seen-keys.js";
import { UnsentBallots } from "./unsent.js";
import { t } from "./words.js";

/** @param {VotingConnection} connection @param {PhonePage} page @returns {Promise<PhoneHooks>} */
export async function addQuiz(connection, page) {
  // Better unstyled than missing.
  await Promise.all(["/name.css", "/quiz.css", "/verdict.css"].map((path) => loadStyles(path).catch(() => {})));
  const closeIfSeen = watchKeys(connection);
  /** @type {Restrict} */
  const restrict = (state, id, poll) => addEarlier(state, id, closeIfSeen(state, id, poll));
  const unsent = new UnsentBallots(connection, page, restrict);
  const [verdict, pace, last] = [createVerdict(), new Pace(page, unsent), new LastScreen(page.render, unsent)];
  byId("quiz").append(unsent.note, verdict.element, verdict.note, last.element, createName(connection));
  // A phone that is shut out gets no further state, and may be in the next class's hands.
  connection.onStatus(({ error }) => (byId("quiz").hidden = error?.code === "class_ended"));
  return {
    step: (state) => pace.step(state),
    restrict,
    draw(state, current, shown, aside) {
      const asked = shown && state.polls[shown.id];
      if (asked && fillEarlierAnswer(shown, restrict(state, shown.id, asked))) return page.render();
      unsent.follow(state, current);
      verdict.draw(state, current);
      last.draw(state);
      pace.draw(state, shown, aside);
      const poll = state.polls[current ?? ""];
      setAttribute(document.body, "data-key-seen", poll && restrict(state, current ?? "", poll).isKeySeen);
    },
  };
}

/**
 * Finds out whether a round counts and, if this phone has left it out, which earlier answer does.
 *
 * @param {Record<string, Poll>} polls
 * @param {string} id
 * @param {Lesson["scores"] | undefined} scores
 */
function findStanding(polls, id, scores) {
  const marked = listMarkedRounds(polls, id, scores?.chosen ?? {});
  const { commitment, mine } = polls[id] ?? {};
  const counts = !commitment || marked.includes(id) || replacesEarlierRounds(polls[id]);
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
  function draw(state, current) {
    const { polls, lessons, lesson } = state;
    const asked = polls[current ?? ""];
    const poll = asked && addEarlier(state, current ?? "", asked);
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
        scores?.mine && gained?.poll_id === current && !poll.earlier ? t("gained", gained.mine ?? 0) : "",
        verdict === "correct" ? "" : `${t("rightAnswer")}:${describeKey(poll, poll.right)}`,
        ...(verdict === "wrong" && poll.earlier?.answer?.credit === undefined && hasWrongForm(poll, earlier?.mine ?? poll.mine) ? [t("wrongForm")] : []),
        scores?.mine ? t("total", describeScore(scores.mine)) : "",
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

// Shows a student how her lesson has ended: with her mark, or else that her answers are handed in.
// When the class is ended, its polls leave the state, so the phone goes on showing what it last knew.

import { byId, h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { readEarlier } from "./earlier.js";
import { roundToHundredths } from "./marks.js";
import { hasUnmarkedQuestions, sumOwnMarks } from "./own-marks.js";
import { isGiven } from "./unsent.js";
import { t } from "./words.js";

/** A tablet that is left on must not show a mark to the next class. */
const LINGER_MS = 5 * 60 * 1000;

/** @param {Score} score */
export const describeScore = ({ points, place }) =>
  t("points", points) + (place ? ` · ${t("place", place)}` : "");

/** Returns what a state says about this phone's student. @param {VotingState} state */
function summarise(state) {
  const { run, polls, lessons, lesson } = state;
  const { scores, names } = lessons[lesson] ?? {};
  return {
    run: run.id,
    ...sumOwnMarks(polls, scores?.chosen ?? {}, run.withheld ? undefined : readEarlier(state)),
    isPartial: hasUnmarkedQuestions(polls, scores?.chosen ?? {}, names?.earlier),
    score: run.withheld ? undefined : scores?.mine,
    hasAnswered: Object.values(polls).some(({ mine, named }) => named && isGiven(mine)),
    wasAsked: Object.keys(polls).length > 0,
    isKnown: !!(names?.mine ?? names?.cards?.mine),
    isListed: !!names?.cards,
  };
}

/** @typedef {ReturnType<typeof summarise> & {hasUnsent?: boolean}} Summary */

export class LastScreen {
  /** @type {Summary | undefined} */
  #latest;
  /** The class that has been ended, until the next begins. @type {Summary | undefined} */
  #ended;
  #timeout = 0;
  #render;
  #unsent;

  #medal = h("b", { class: "medal", "aria-hidden": "true" });
  #points = h("p");
  #title = h("h2", {}, t("yourMark"));
  #mark = h("p", { class: "own-mark", "data-testid": "my-mark" });
  #lacks = h("p", { class: "soft mark-lacks", "data-testid": "mark-lacks" });
  #handedIn = h("p", { "data-testid": "handed-in" }, t("handedIn"));
  #missed = h("p", { class: "problem" }, t("notInTime"));
  element = h("div", { class: "card final", role: "status", "data-testid": "final-score" });

  /** @param {() => void} render @param {import("./unsent.js").UnsentBallots} unsent */
  constructor(render, unsent) {
    this.#render = render;
    this.#unsent = unsent;
  }

  /** @param {VotingState} state */
  draw(state) {
    const [now, before] = [summarise(state), this.#latest];
    if (before && before.run !== now.run && before.wasAsked) {
      this.#ended = before;
      clearTimeout(this.#timeout);
      this.#timeout = setTimeout(() => this.#expire(), LINGER_MS);
    }
    if (now.wasAsked || now.isKnown || now.isListed) this.#ended = undefined;
    this.#latest = { ...now, hasUnsent: this.#unsent.hasAny(now.run) };
    const ended = this.#ended && {
      ...this.#ended,
      hasUnsent: this.#unsent.hasAny(this.#ended.run),
    };
    const { finale, paced, withheld } = state.run;
    this.#drawCard(ended ?? (finale || (paced?.ended && withheld) ? this.#latest : undefined));
    setAttribute(document.body, "data-over", !!ended || finale);
    if (!ended) return;
    setText(byId("waiting-title"), t("theEnd"));
    setText(byId("waiting-text"), t("thanks"));
  }

  #expire() {
    this.#ended = undefined;
    this.#render();
  }

  /** @param {Summary | undefined} summary */
  #drawCard(summary) {
    const { marks = 0, possible = 0, score, hasAnswered, hasUnsent, isKnown } = summary ?? {};
    const isMarked = possible > 0 && (hasAnswered || isKnown);
    setText(this.#medal, score?.place ?? "");
    setAttribute(this.#medal, "data-place", score?.place);
    setText(this.#points, score ? describeScore(score) : "");
    setText(this.#mark, t("markOf", roundToHundredths(marks), roundToHundredths(possible)));
    setText(this.#lacks, t(summary?.isPartial ? "markLacksQuestions" : "markLacksHand"));
    setChildren(this.element, [
      ...(score?.place && score.points ? [this.#medal] : []),
      ...(score ? [this.#points] : []),
      ...(isMarked ? [this.#title, this.#mark, this.#lacks] : hasAnswered ? [this.#handedIn] : []),
      ...(hasUnsent ? [this.#missed] : []),
    ]);
  }
}

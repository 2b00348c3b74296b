// Takes a student through a self-paced lesson, and afterwards through the marked answers.
// voter.js draws the question, and keeps the ballots that have been on the screen.

import { byId, h, setAttribute, setText } from "/ftweb/kit.js";
import { addEarlier, chooseFinishedWord, isSettled, nameCredit } from "./earlier.js";
import { wantsAnswer } from "./generated.js";
import { credit } from "./marks.js";
import { same } from "./polls.js";
import { rich } from "./rich.js";
import { isGiven } from "./unsent.js";
import { t } from "./words.js";

/** The step after the last. No poll has this id. */
const OVERVIEW = "overview";
export const STORED = "voting-step";

/** @typedef {{id: string, poll: Poll, number: number}} Step A PDF's page has no number of its own. */

/** @param {Step} step */
const isAsking = ({ poll }) => wantsAnswer(poll);

/** A draft from an earlier sitting is still to be finished. @param {Step} step */
const isDone = ({ poll }) => (poll.earlier ? isSettled(poll.earlier.standing) : isGiven(poll.mine));

/** @param {Step} step */
const isLeft = (step) => isAsking(step) && step.poll.status === "open" && !isDone(step);

/** The key of the word for this device's answer to a revealed question. @param {Poll} poll */
export function verdictOf(poll) {
  return poll.earlier?.verdict ?? (poll.mine ? nameCredit(credit(poll, poll.mine)) : "noAnswer");
}

/** @param {VotingState} state @returns {Step[]} */
function stepsOf(state) {
  const { run, polls } = state;
  let number = 0;
  return (run.paced?.order ?? (run.finale && run.review) ?? []).flatMap((id) => {
    const poll = polls[id];
    if (!poll) return [];
    return [{ id, poll: addEarlier(state, id, poll), number: poll.page ? number : ++number }];
  });
}

/**
 * Where this phone was, or else the first question left, with the slides that lead to it.
 * @param {Step[]} steps @param {string} visit
 */
function resume(steps, visit) {
  try {
    const stored = localStorage.getItem(STORED);
    const found = steps.find(({ id }) => stored === visit + id);
    if (found) return found.id;
  } catch {
    // Storage is blocked.
  }
  let at = steps.some(isAsking) ? steps.findIndex(isLeft) : 0;
  while (steps[at - 1]?.poll.kind === "slide") at--;
  return steps[at]?.id ?? OVERVIEW;
}

/** @param {string} handle @param {() => void} onclick @param {(string | Node)[]} content */
const button = (handle, onclick, ...content) =>
  h("button", { class: "plain", "data-testid": handle, onclick }, ...content);

export class Pace {
  /** @type {Step[]} */
  #steps = [];
  #id = OVERVIEW;
  #at = 0;
  /** The run and the student, while they can answer. */
  #visit = "";
  #unsent;
  /** @type {ShownBallot | undefined} */
  #shown;
  /** @type {unknown} */
  #listed;
  #page;

  #back = button("paced-back", () => this.#go(this.#at - 1), t("stepBack"));
  #next = button("paced-next", () => this.#go(this.#at + 1), t("stepNext"));
  #where = button("paced-overview", () => this.#go(this.#steps.length));
  #bar = h("nav", { class: "pace", "data-repeat": true }, this.#back, this.#where, this.#next);
  #title = h("h1", { "data-testid": "paced-summary" });
  #hint = h("p", { class: "soft" });
  #list = h("ol");
  #overview = h("section", { class: "overview" }, this.#title, this.#hint, this.#list);

  /** @param {PhonePage} page @param {import("./unsent.js").UnsentBallots} unsent */
  constructor(page, unsent) {
    this.#page = page;
    this.#unsent = unsent;
  }

  /** @param {VotingState} state */
  step(state) {
    const { run, lessons, lesson } = state;
    const names = lessons[lesson]?.names;
    const name = names?.mine ?? names?.claims?.mine;
    const running = run.paced && !run.paced.ended;
    const steps = (this.#steps = running && !name ? [] : stepsOf(state));
    const visit = running && steps.length > 0 ? `${run.id} ${name} ` : "";
    if (visit !== this.#visit || steps.length === 0)
      this.#id = visit ? resume(steps, visit) : OVERVIEW;
    this.#visit = visit;
    // A question that was deleted gives way to the one that has its place now.
    const ids = [...steps.map(({ id }) => id), OVERVIEW];
    if (!ids.includes(this.#id)) this.#id = ids[this.#at] ?? OVERVIEW;
    this.#at = ids.indexOf(this.#id);
    return steps.length > 0 ? this.#id : undefined;
  }

  /** @param {VotingState} state @param {ShownBallot | undefined} shown @param {boolean} aside */
  draw({ run }, shown, aside) {
    const [steps, step] = [this.#steps, this.#steps[this.#at]];
    const active = !aside && (steps.length > 0 || !!run.paced);
    this.#shown = shown;
    setAttribute(document.body, "data-paced", active && (step ? "step" : OVERVIEW));
    if (!active || !step) this.#bar.remove();
    if (!active || step) this.#overview.remove();
    if (!active) return;
    byId("waiting").hidden = true;
    const asked = steps.filter(isAsking);
    const done = asked.filter(({ poll }) => poll.isAnsweredEarlier ?? isGiven(poll.mine)).length;
    if (step) return this.#drawBar(step, done / asked.length || 0);
    setText(
      this.#title,
      asked.length > 0
        ? t("stepsAnswered", done, asked.length)
        : t(steps.length > 0 ? "theEnd" : "joined"),
    );
    setText(this.#hint, t(this.#advice(run)));
    this.#drawList();
  }

  /** @param {VotingState["run"]} run */
  #advice({ finale, paced, withheld }) {
    if (finale) return "stepsReview";
    if (paced?.ended) return withheld ? "stepsWithheld" : "stepsEnded";
    if (this.#steps.length === 0) return "stepsName";
    const left = this.#steps.some((one) => isLeft(one) || this.#standing(one) === "notSent");
    return left ? "stepsLeft" : chooseFinishedWord(this.#steps.filter(isAsking));
  }

  /** @param {Step} step @param {number} share */
  #drawBar({ poll, number }, share) {
    if (!this.#bar.isConnected) byId("place").parentElement?.append(this.#bar);
    this.#back.disabled = this.#at === 0;
    this.#bar.style.setProperty("--done", String(share));
    const last = this.#steps[this.#steps.length - 1]?.number ?? 0;
    setText(this.#where, poll.page ? t("stepAll") : t("stepOf", number, last));
  }

  #drawList() {
    if (!this.#overview.isConnected) byId("place").after(this.#overview);
    const rows = this.#steps.flatMap((step, at, all) => {
      const { page, question } = step.poll;
      // A run of pages is listed by its first.
      if (page && all[at - 1]?.poll.page) return [];
      const text = question.split("\n").find((line) => !/^(```|\$\$$|$)/.test(line)) ?? "…";
      return [{ at, number: page ? "" : step.number, text, standing: this.#standing(step) }];
    });
    if (same(rows, this.#listed)) return;
    this.#listed = rows;
    const items = rows.map(({ at, number, text, standing }) => {
      const parts = [
        h("b", {}, number),
        h("span", { dir: "auto" }, ...rich(text)),
        h("small", {}, standing && t(standing)),
      ];
      const item = button("paced-step", () => this.#go(at), ...parts);
      setAttribute(item, "data-standing", standing);
      return h("li", {}, item);
    });
    this.#list.replaceChildren(...items);
  }

  /** The key of a word. @param {Step} step */
  #standing(step) {
    const [{ poll }, key] = [step, this.#page.identifyBallot(step.id)];
    const shown = this.#page.listBallots().find((one) => one.key === key);
    if (!isAsking(step)) return "";
    if (poll.right ?? poll.isAnsweredEarlier) return verdictOf(poll);
    if (shown?.mine.sending) return "sending";
    if (shown && (shown.mine.problem || this.#unsent.has(shown))) return "notSent";
    if (poll.earlier) return verdictOf(poll);
    return isGiven(shown?.mine.recorded ?? poll.mine) ? "answered" : "noAnswer";
  }

  /** @param {number} at */
  #go(at) {
    if (this.#shown) this.#unsent.send(this.#shown);
    const step = this.#steps[at];
    this.#id = step?.id ?? OVERVIEW;
    try {
      localStorage.setItem(STORED, this.#visit + this.#id);
    } catch {
      // A reload then resumes by the answers.
    }
    const leafing = at > 0 && this.#bar.isConnected && step?.poll.kind === "slide";
    this.#page.render();
    if (leafing) return;
    const start = this.#shown?.ballot.element ?? this.#overview;
    start.tabIndex = -1;
    start.focus({ preventScroll: true });
  }
}

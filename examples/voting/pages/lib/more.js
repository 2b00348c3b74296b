// The written answers that a phone knows, and its "Show more" button. The state has only the top
// ones of a large poll (asking/digest.py). The others come on request, and are renewed now and
// then.

import { h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { ANSWERS_PER_PAGE, DIGEST_ANSWERS } from "./generated.js";
import { fold, listOf, rows, same } from "./polls.js";
import { t } from "./words.js";

/** A phone waits between half of this and all of it, so that a hall does not ask at once. */
const [SOON_MS, LATER_MS] = [1000, 40_000];
/** How long an answer that the teacher has hidden can stay if no reply comes. */
const WITHDRAWN_MS = 3000;

/**
 * @typedef {[label: string, votes: number]} Counted
 * @typedef {{poll_id: string, start: number, answers: Counted[], own: Counted[], total: number}} Page
 */

/** @param {Poll | undefined} poll */
const ownKeys = (poll) => listOf(poll?.mine).map((text) => fold(text, poll));

/** @param {Poll} poll @returns {Counted[]} */
const topOf = (poll) => Object.entries(poll.counts).map(([name, votes]) => [name.slice(1), votes]);

/** @param {AnswerSource} source @param {number} wanted @returns {Promise<Page>} */
async function fetchAnswers(source, wanted, start = 0) {
  const { connection, poll_id } = source;
  /** @type {Page[]} */
  const heard = [];
  const stop = connection.onReceive((message) => {
    const page = /** @type {Page} */ (message);
    if (page.poll_id === poll_id && page.start === start) heard.push(page);
  });
  await connection
    .send({ type: "answers", poll_id, start, count: Math.min(wanted, ANSWERS_PER_PAGE) })
    .finally(stop);
  // A request's message comes just before its reply.
  const page = heard.pop();
  if (!page) throw new Error("The answers were lost on the way.");
  if (start + ANSWERS_PER_PAGE >= Math.min(wanted, page.total)) return page;
  const rest = await fetchAnswers(source, wanted, start + ANSWERS_PER_PAGE);
  return { ...rest, answers: [...page.answers, ...rest.answers] };
}

export class More {
  /** How many answers the student wants to see. */
  limit = DIGEST_ANSWERS;
  /** By `fold`. The device's own vote is left out, so that a change of it shows at once. @type {Map<string, {label: string, others: number}>} */
  #known = new Map();
  /** @type {Poll | undefined} */
  #poll;
  /** @type {(() => void) | undefined} */
  #redraw;
  #total = 0;
  #timer = 0;
  #expiry = 0;
  #attempts = 0;
  #button = h("button", { type: "button", class: "plain", "data-testid": "more-answers" });
  #problem = h("p", { class: "problem", role: "alert" }, t("noMore"));
  #element;
  #source;

  /** @param {HTMLElement} element @param {AnswerSource} [source] */
  constructor(element, source) {
    this.#element = element;
    this.#source = source;
    element.append(this.#button);
    this.#button.addEventListener("click", () => {
      if (this.#button.hasAttribute("aria-busy")) return;
      // Places change, so each request starts at the top. Doubling keeps the sum of them small.
      if (!this.#problem.isConnected && this.limit < this.#total + DIGEST_ANSWERS) this.limit *= 2;
      setAttribute(this.#button, "aria-busy", "true");
      void this.#renew();
    });
  }

  /** Those with the most votes first. @param {Poll} poll @param {() => void} redraw @returns {Row[]} */
  rows(poll, redraw) {
    const before = this.#poll;
    [this.#poll, this.#redraw] = [poll, redraw];
    if (!poll.digest) {
      const all = rows(poll);
      this.#total = all.length;
      return all;
    }
    this.#follow(poll, before);
    const own = ownKeys(poll);
    const all = [...this.#known]
      .map(([key, { label, others }]) => ({
        id: label,
        mark: "",
        label,
        votes: others + Number(own.includes(key)),
      }))
      .filter((row) => row.votes > 0);
    all.sort((a, b) => b.votes - a.votes);
    return all;
  }

  /** Shows the button, unless this many are all. @param {number} shown */
  offer(shown) {
    this.#element.hidden = shown >= this.#total;
    setText(this.#button, t("showMore", shown, this.#total));
  }

  /** Nothing is asked for or drawn until the next call of `rows`. */
  rest() {
    this.#element.hidden = true;
    this.#poll = this.#redraw = undefined;
  }

  /** @param {Poll} poll @param {Poll | undefined} before */
  #follow(poll, before) {
    const [now, then] = [poll.digest, before?.digest];
    const [withdrawn, ended] = [now?.withdrawn !== then?.withdrawn, poll.status !== before?.status];
    // After a merge, the same edition can have other counts.
    if (!ended && same([now, poll.counts], [then, before?.counts])) return;
    this.#total = now?.answers ?? 0;
    const long = this.limit > DIGEST_ANSWERS;
    if (withdrawn) this.#attempts++; // a reply on its way may still have that answer
    if (!then || (withdrawn && !long)) this.#forget();
    // Emptying a long list at once would lose the reader's place in it.
    else if (withdrawn) this.#expiry ||= setTimeout(() => this.#expire(), WITHDRAWN_MS);
    this.#learn(topOf(poll));
    const urgent = !before || ended || (withdrawn && long);
    if (this.#timer && !urgent) return;
    clearTimeout(this.#timer);
    const wait = ((urgent ? SOON_MS : LATER_MS) * (1 + Math.random())) / 2;
    this.#timer = setTimeout(() => this.#renew(), wait);
  }

  /** @param {Counted[]} counted */
  #learn(counted) {
    const own = ownKeys(this.#poll);
    for (const [label, votes] of counted) {
      const key = fold(label, this.#poll);
      this.#known.set(key, { label, others: votes - Number(own.includes(key)) });
    }
  }

  /** Keeps the top, and the device's own questions, which it shows in any case. */
  #forget() {
    const poll = this.#poll;
    const own = poll?.kind === "questions" ? ownKeys(poll) : [];
    const kept = new Set([
      ...own,
      ...(poll ? topOf(poll) : []).map(([label]) => fold(label, poll)),
    ]);
    for (const key of this.#known.keys()) if (!kept.has(key)) this.#known.delete(key);
  }

  #expire() {
    this.#expiry = 0;
    this.#forget();
    this.#redraw?.();
  }

  async #renew() {
    clearTimeout(this.#timer);
    this.#timer = 0;
    if (!this.#element.isConnected) this.rest();
    const attempt = ++this.#attempts;
    try {
      const got = await this.#fetch();
      if (attempt !== this.#attempts) return;
      clearTimeout(this.#expiry);
      this.#expiry = 0;
      if (got?.answers.length) this.#known.clear();
      else this.#forget();
      if (got) this.#learn([...got.answers, ...got.own]);
      this.#total = got?.total ?? this.#total;
      setChildren(this.#element, [this.#button]);
    } catch {
      if (this.#button.hasAttribute("aria-busy")) this.#element.append(this.#problem);
    }
    setAttribute(this.#button, "aria-busy", null);
    this.#redraw?.();
  }

  /** Asks for what is on the screen but not in the state, if there is any. */
  async #fetch() {
    const [poll, source] = [this.#poll, this.#source];
    if (!poll?.digest || !source) return undefined;
    const top = new Set(topOf(poll).map(([label]) => fold(label, poll)));
    const wanted = this.limit > DIGEST_ANSWERS ? this.limit : 0;
    const lacksOwn = poll.kind === "questions" && ownKeys(poll).some((key) => !top.has(key));
    if (!wanted && (!lacksOwn || top.size === poll.digest.answers)) return undefined;
    return fetchAnswers(source, wanted);
  }
}

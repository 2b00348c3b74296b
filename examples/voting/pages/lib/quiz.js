// What a quiz adds to a question: a timer, the student's name, and the verdict.

import { h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { rich } from "./ballot.js";
import { describe, same } from "./polls.js";
import { explain, t } from "./words.js";

/** As in app.py. */
const GRACE_SECONDS = 1;

/**
 * Counts down by the server's clock.
 *
 * @param {VotingConnection} connection
 * @param {(pollId: string) => void} [onEnd] called once, when the server stops taking votes
 */
export function createTimer(connection, onEnd) {
  const element = h("p", { class: "timer", role: "timer", "data-testid": "timer", hidden: true });
  /** How many seconds a host's clock is ahead of this device's. @type {{host: string | null, ahead?: number}} */
  let clock = { host: null };
  let ticking = 0;
  let ended = 0;

  /** @param {typeof clock} asked */
  async function synchronize(asked) {
    clock = asked;
    const now = await connection.send({ type: "clock" }).catch(() => undefined);
    if (typeof now === "number") asked.ahead = now - Date.now() / 1000;
  }

  function tick() {
    clearTimeout(ticking);
    const id = connection.state?.current ?? "";
    const { status, ends = 0, seconds = 0 } = connection.state?.polls[id] ?? {};
    element.hidden = status !== "open" || !ends;
    if (element.hidden) return;
    const host = connection.status().hostId;
    if (host && host !== clock.host) void synchronize({ host });
    const left = ends - Date.now() / 1000 - (clock.ahead ?? 0);
    setText(element, t("seconds", Math.max(0, Math.min(seconds, Math.ceil(left)))));
    const over = clock.ahead !== undefined && left < -GRACE_SECONDS;
    if (!over) ticking = setTimeout(tick, 250);
    else if (ended !== ends) {
      ended = ends;
      onEnd?.(id);
    }
  }

  connection.onState(tick);
  return element;
}

/** Asks for a name where the class uses names. Nobody has to give one before voting. @param {VotingConnection} connection */
export function createName(connection) {
  const field = h("input", { class: "field", "data-testid": "name", dir: "auto", maxlength: 30, required: true });
  const button = h("button", { class: "plain" }, t("save"));
  const problem = h("p", { class: "problem", role: "alert" });
  const form = h("form", { class: "card" }, h("label", {}, t("yourName"), field), button, problem);
  const known = h("p", { class: "own-name", "data-testid": "my-name", dir: "auto" });
  const element = h("div");
  form.onsubmit = async (event) => {
    event.preventDefault();
    if (button.hasAttribute("aria-busy")) return;
    setAttribute(button, "aria-busy", "true");
    setText(problem, await connection.send({ type: "set_name", name: field.value }).then(() => "", explain));
    setAttribute(button, "aria-busy", null);
  };
  connection.onState((state) => {
    const lesson = state.lessons?.[state.lesson];
    const name = lesson?.names.mine;
    const wanted = state.polls[state.current ?? ""]?.named ?? (state.settings?.names || lesson?.quiz);
    setText(known, name ?? "");
    setChildren(element, wanted ? [name ? known : form] : []);
  });
  return element;
}

/** Says whether the answer to a quiz question was right, and shows the score. @param {VotingConnection} connection */
export function createVerdict(connection) {
  const element = h("div", { class: "card verdict", role: "status", "data-testid": "verdict" });
  /** @type {string[]} */
  let drawn = [];
  connection.onState((state) => {
    const poll = state.polls[state.current ?? ""];
    const lines = [];
    if (poll?.right) {
      const right = typeof poll.mine === "string" ? poll.right.includes(poll.mine) : same(poll.mine, poll.right);
      const score = state.lessons[state.lesson]?.scores.mine;
      lines.push(right ? t("correct") : `${t("rightAnswer")}: ${describe(poll, poll.right)}`);
      if (score) lines.push(t("points", score.points) + (score.place ? ` · ${t("place", score.place)}` : ""));
      setAttribute(element, "data-right", right);
    }
    if (!same(lines, drawn)) element.replaceChildren(...lines.map((line) => h("p", {}, ...rich(line))));
    drawn = lines;
  });
  return element;
}

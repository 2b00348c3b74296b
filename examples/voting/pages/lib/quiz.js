// What a quiz adds to a question: a timer, the student's name, and the verdict.

import { h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { rich } from "./rich.js";
import { describe, same } from "./polls.js";
import { explain, t } from "./words.js";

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
    const lesson = state.lessons[state.lesson];
    const name = lesson?.names.mine;
    const wanted = state.polls[state.current ?? ""]?.named ?? (state.settings.names || lesson?.quiz);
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

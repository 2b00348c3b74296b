/** The presenter's controls: the rules, and the posts that await approval. */

import { byId, setText } from "/ftweb/kit.js";

import { ask, connection, isMuted, keyedList } from "./chat.js";
import { createMessage } from "./message.js";

export function startModeration() {
  const drawHeld = keyedList(byId("held"), createMessage);
  byId("moderation").hidden = false;
  for (const box of byId("rules").querySelectorAll("input")) {
    // The box shows the rule in force, so only the state ticks it.
    box.onclick = (event) => {
      event.preventDefault();
      void ask({ type: "set_rule", rule: box.name, on: box.checked });
    };
    connection.onState(({ rules }) => (box.checked = rules[box.name] ?? false));
  }
  connection.onState(({ _of = {}, rules }) => {
    const held = Object.values(_of)
      .flatMap((box) => Object.entries(box))
      .filter(([, one]) => one.state === "held" && !isMuted(one.by))
      .sort(([, one], [, other]) => one.at - other.at);
    drawHeld(held.slice(0, 50));
    setText(byId("held-count"), `Waiting for approval: ${held.length}`);
    byId("review").hidden = !rules.approval && held.length === 0;
  });
}

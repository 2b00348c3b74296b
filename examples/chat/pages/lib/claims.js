/** Asking for a name that another device has, and the moderator's answer. */

import { byId, h, onPress, setAttribute, setText } from "/ftweb/kit.js";
import { limitLength } from "/ftweb/text.js";

import { ask, connection, keyedList, me } from "./chat.js";

/** @import { Claim, State } from "./chat.js" */

/** Kept because a declined claim leaves no trace in the state. @type {Claim | undefined} */
let waiting;

/** @param {string} refusal - why the device could not join. */
export function offerClaim(refusal) {
  byId("offer").hidden = !["name_taken", "no_newcomers"].includes(refusal);
}

/** @param {number} nameChars */
export function startClaims(nameChars) {
  const [name, wanted] = /** @type {[HTMLInputElement, HTMLInputElement]} */ ([
    byId("name"),
    byId("wanted"),
  ]);
  limitLength(wanted, nameChars);
  name.addEventListener("input", () => (byId("offer").hidden = true));
  onPress(byId("claim"), () => claim(name.value));
  onPress(byId("claim-other"), () => claim(wanted.value));
  connection.onState(drawOwnClaim);
  if (connection.presenter) startDeciding();
}

/** @param {string} name */
async function claim(name) {
  await connection.send({ type: "claim_name", name, key: await connection.sealingKey() });
  byId("offer").hidden = true;
  setAttribute(byId("reclaim"), "open", false);
  for (const problem of byId("register").querySelectorAll(".problem")) problem.textContent = "";
  byId("claimed").focus();
}

/** @param {State} state */
function drawOwnClaim({ people, claims }) {
  const [self, own, note] = [people[me], claims.mine, byId("claimed")];
  byId("reclaim").hidden = !self?.named;
  if (self?.named) byId("offer").hidden = true;
  if (own) {
    setText(note, `You asked for “${own.name}”. Show the moderator your number: ${own.number}.`);
  } else if (waiting) {
    const given = self?.named && self.name === waiting.name;
    setText(
      note,
      `The moderator ${given ? "gave" : "did not give"} you the name “${waiting.name}”.`,
    );
    // Whoever types on has seen the answer.
    addEventListener("input", () => waiting || setText(note, ""), { once: true });
  }
  waiting = own;
}

function startDeciding() {
  const drawClaims = keyedList(byId("claimants"), createClaim);
  byId("decline-all").onclick = () =>
    decide({ type: "decline_claims", devices: Object.keys(connection.state?.claims._of ?? {}) });
  connection.onState((state) => {
    const claims = Object.entries(state.claims._of ?? {});
    drawClaims(claims);
    setText(byId("claim-count"), `Asking for a name: ${claims.length}`);
    byId("claims").hidden = claims.length === 0;
  });
}

/** The pressed button goes away, so the focus moves on. @param {object} request */
async function decide(request) {
  await ask(request);
  byId(byId("claims").hidden ? "scroller" : "claim-count").focus();
}

/** @param {string} device */
function createClaim(device) {
  const [label, wanted] = [h("span"), h("bdi")];
  const give = h("button", { class: "quiet" }, "Give");
  const decline = h("button", { class: "quiet" }, "Decline");
  decline.onclick = () => decide({ type: "decline_claims", devices: [device] });
  return {
    element: h("li", {}, h("b", {}, label, wanted), give, decline),
    /** @param {Claim} claim */
    update({ name, number }) {
      setText(label, `No. ${number}: `);
      setText(wanted, name);
      setAttribute(give, "aria-label", `Give ${name} to number ${number}`);
      setAttribute(decline, "aria-label", `Decline number ${number}`);
      const question = `Does their page show number ${number}? That device gets the name “${name}”, but none of its messages.`;
      give.onclick = () => confirm(question) && decide({ type: "give_name", device, name });
    },
  };
}

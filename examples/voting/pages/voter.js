// The phone's page. It calls a vote recorded only after the class has acknowledged it.

import { connect } from "/ftweb/client.js";
import { byId, setChildren, setText, showStatus } from "/ftweb/kit.js";
import { createBallot } from "./lib/ballot.js";
import { INPUTS, createKeys } from "./lib/inputs.js";
import { describe, same } from "./lib/polls.js";
import { createName, createVerdict } from "./lib/quiz.js";
import { createTimer } from "./lib/timer.js";
import { explain, t, words } from "./lib/words.js";

/** The state may lag behind a reply. Trust the reply this long. */
const REPLY_LEADS_MS = 3000;

/** @type {{key: string, mine: Mine, ballot: ReturnType<typeof createBallot>} | undefined} */
let shown;
const stayAwake = byId("stay-awake");

/** @param {string} poll_id @param {Poll} poll */
function open(poll_id, poll) {
  /** @type {Mine} */
  const mine = { recorded: undefined, sending: undefined, problem: "" };
  let attempts = 0;
  const inputs = INPUTS[poll.kind](poll, async (choice) => {
    const attempt = ++attempts;
    /** @param {Partial<Mine>} news */
    const note = (news) => attempt === attempts && Object.assign(mine, news) && render();
    note({ sending: choice, problem: "" });
    try {
      await connection.send({ type: "vote", poll_id, choice });
      note({ sending: undefined, recorded: choice });
      setTimeout(() => note({ recorded: undefined }), REPLY_LEADS_MS);
      return true;
    } catch (error) {
      note({ sending: undefined, recorded: undefined, problem: explain(error) });
      if (shown?.mine !== mine) warn(explain(error));
      return false;
    }
  });
  setText(byId("aloud"), poll.question);
  scrollTo(0, 0);
  return { mine, ballot: createBallot(poll, inputs) };
}

function render() {
  const id = connection.state?.current ?? "";
  const poll = connection.state?.polls[id];
  if (poll) {
    // A server that was reset reuses ids.
    const key = [id, poll.kind, poll.question, poll.options].join();
    if (shown?.key !== key) shown = { key, ...open(id, poll) };
    const { mine, ballot } = shown;
    if (same(mine.recorded, poll.mine)) mine.recorded = undefined;
    ballot.update(poll, { ...mine, recorded: mine.recorded ?? poll.mine });
  } else shown = undefined;
  setChildren(byId("place"), shown ? [shown.ballot.element] : []);
  byId("waiting").hidden = !!shown;
  // Above the receipt, so that the Send button does not move when the offer appears.
  const above = shown?.ballot.element.querySelector(".receipt")?.previousElementSibling ?? byId("waiting");
  if (above !== stayAwake && above.nextElementSibling !== stayAwake) above.after(stayAwake);
}

/** @param {string} text */
function warn(text) {
  setText(byId("notice-text"), text);
  byId("notice").hidden = !text;
}

/** @param {string} title @param {string} text */
function wait(title, text) {
  setText(byId("waiting-title"), title);
  setText(byId("waiting-text"), text);
}

byId("notice-close").onclick = () => warn("");
/** @type {VotingConnection} */
let connection;
try {
  connection = await connect("classroom-vote", { words });
  wait(t("joined"), t("waiting"));
  connection.onState(render);
  connection.onStatus((status) => showStatus(status, words));
  connection.onOutcome(({ request, error }) => {
    const { poll_id, choice, name } = Object(request);
    const poll = connection.state?.polls[poll_id];
    if (choice ?? name) warn(t(error ? "lost" : "counts", poll ? describe(poll, choice) : (name ?? "…"), explain(error)));
  });
  byId("quiz").append(createTimer(connection), createVerdict(connection), createName(connection));
  document.body.append(createKeys());
} catch (error) {
  wait(t("notJoined"), (Object(error).code === "bad_token" && words.codeHow) || explain(error));
  setText(byId("status"), t("notJoined"));
}

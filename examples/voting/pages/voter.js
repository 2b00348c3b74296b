// The phone's page. It calls a vote recorded only after the class has acknowledged it.

import { connect, loadModule } from "/ftweb/client.js";
import { byId, guardClicks, setAttribute, setChildren, setText, showStatus } from "/ftweb/kit.js";
import { createBallot } from "./lib/ballot.js";
import { INPUTS } from "./lib/inputs.js";
import { describe, same } from "./lib/polls.js";
import { createTimer } from "./lib/timer.js";
import { explain, explainOutcome, t, words } from "./lib/words.js";

/** The state may lag behind a reply. Trust the reply this long. */
const REPLY_LEADS_MS = 3000;

/** The ballots that the student can go back to. @type {Map<string, ReturnType<typeof open>>} */
let ballots = new Map();
/** @type {ReturnType<typeof open> | undefined} */
let shown;
/** Whether the class's questions are shown instead of the lesson. */
let aside = false;
let step = "";
let loading = 0;
let couldDisown = false;
/** @type {PhoneHooks} */
const late = {};
const [toggle, quiz] = [byId("toggle"), byId("quiz")];

/** @param {string} run @param {string} poll_id @param {Poll} poll @param {MakeInputs} make */
function open(run, poll_id, poll, make) {
  /** @type {Mine} */
  const mine = { recorded: undefined, sending: undefined, problem: "" };
  let attempts = 0;
  const inputs = make(poll, async (choice) => {
    const attempt = ++attempts;
    /** @param {Partial<Mine>} news */
    const note = (news) => attempt === attempts && Object.assign(mine, news) && render();
    note({ sending: choice, problem: "" });
    warn(""); // it would seem to be about this answer
    try {
      await connection.send({ type: "vote", poll_id, choice, run });
      note({ sending: undefined, recorded: choice });
      setTimeout(() => note({ recorded: undefined }), REPLY_LEADS_MS);
      return true;
    } catch (error) {
      note({ sending: undefined, recorded: undefined, problem: explain(error) });
      if (shown?.mine !== mine) warn(explain(error));
      return false;
    }
  }, { connection, poll_id });
  return { mine, inputs, ballot: createBallot(poll, inputs) };
}

function render() {
  if (!connection.state) return;
  const { run, polls, lessons, lesson } = connection.state;
  const names = lessons[lesson]?.names;
  const card = names?.cards?.mine;
  // "Not me": the next student gets no draft and no notice.
  if (couldDisown && !card) {
    ballots.clear();
    warn("");
  }
  couldDisown = !!card?.canDisown;
  const current = late.step?.(connection.state) ?? connection.state.current;
  loading ||= setTimeout(loadRest);
  const kept = run.kept_open !== current && run.kept_open;
  // A new question calls everybody back, but for those who are writing.
  if (!kept || (step !== run.id + current + run.finale && !shown?.ballot.element.querySelector("input")?.value)) aside = false;
  step = run.id + current + run.finale;
  const [before, earlier] = [shown, ballots];
  // The latest ballots stay, since a question goes on after an interruption.
  [shown, ballots] = [undefined, new Map(run.paced ? (current ? earlier : []) : [...earlier].slice(-6))];
  for (const id of [current, kept]) {
    const poll = id && polls[id];
    const make = poll && INPUTS[poll.kind];
    if (!make) continue;
    // The next class reuses ids, and so does a server that was reset.
    const key = [run.id, id, poll.kind, poll.question, poll.options, poll.picture?.id, poll.named, poll.targets, poll.unit, poll.shuffled].join();
    const one = earlier.get(key) ?? open(run.id, id, poll, make);
    ballots.delete(key); // makes it the latest
    ballots.set(key, one);
    if (id !== (aside ? kept : current)) continue;
    const { mine, ballot } = (shown = one);
    if (same(mine.recorded, poll.mine)) mine.recorded = undefined;
    ballot.update(late.restrict?.(connection.state, id, poll) ?? poll, { ...mine, recorded: mine.recorded ?? poll.mine });
    if (shown !== before) setText(byId("aloud"), poll.question);
  }
  if (shown !== before) scrollTo(0, 0);
  toggle.hidden = !kept;
  setText(toggle, t(aside ? "backToLesson" : "askTeacher"));
  setAttribute(toggle, "data-testid", aside ? "to-lesson" : "to-questions");
  const asked = polls[(aside ? kept : current) || ""];
  setAttribute(quiz, "data-aside", aside);
  setAttribute(quiz, "data-anonymous", asked && !asked.named && asked.kind !== "slide");
  setAttribute(byId("who"), "data-name", names?.mine ?? card?.name);
  wait(t(run.finale ? "theEnd" : "joined"), t(run.finale ? "thanks" : "waiting"));
  setChildren(byId("place"), shown ? [shown.ballot.element] : []);
  byId("waiting").hidden = !!shown;
  setAttribute(document.body, "data-asking", !!shown);
  late.draw?.(connection.state, current, shown, aside);
}

function loadRest() {
  /** @type {Load} */ (loadModule)("/lib/later.js").then(({ completePhone }) => completePhone(connection, render, late), () => setTimeout(loadRest, 5000));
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

guardClicks();
byId("notice-close").onclick = () => warn("");
toggle.onclick = () => {
  aside = !aside;
  render();
};
/** @type {VotingConnection} */
let connection;
try {
  connection = await connect("classroom-vote", { words });
  wait(t("joined"), t("waiting"));
  connection.onState(render);
  connection.onStatus((status) => showStatus(status, words));
  connection.onOutcome(({ request, error, outOfReach }) => {
    const { poll_id, choice, name, run } = Object(request);
    const poll = run === connection.state?.run.id && connection.state?.polls[poll_id];
    if (choice ?? name) warn(explainOutcome(poll ? describe(poll, choice) : (name ?? "…"), error, outOfReach));
  });
  byId("status").before(createTimer(connection));
} catch (error) {
  wait(t("notJoined"), (Object(error).code === "bad_token" && words.codeHow) || explain(error));
  setText(byId("status"), t("notJoined"));
}

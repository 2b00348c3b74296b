// The phone's page. It calls a vote recorded only after the class has acknowledged it.

import { connect, loadModule } from "/ftweb/client.js";
import { byId, guardClicks, setAttribute, setChildren, setText, showStatus } from "/ftweb/kit.js";
import { createBallotStore } from "./lib/ballot-store.js";
import { describe, listOf, same } from "./lib/polls.js";
import { createTimer } from "./lib/timer.js";
import { explain, explainOutcome, t, words } from "./lib/words.js";

/** @type {ReturnType<typeof createBallotStore>} */
let ballots;
/** @type {ReturnType<typeof ballots.findBallot>} */
let shown;
/** Whether the class's questions are shown instead of the lesson. */
let aside = false;
let step = "";
let loading = 0;
/** The run in which this phone was last taken for a student. */
let knownIn = "";
/** The run that the notice is about, if it is to go with that. @type {string | undefined} */
let noticeRun;
/** @type {PhoneHooks} */
const late = {};
const [toggle, quiz] = [byId("toggle"), byId("quiz")];

function render() {
  if (!connection.state) return;
  const { run, polls, lessons, lesson } = connection.state;
  const names = lessons[lesson]?.names;
  const card = names?.cards?.mine;
  const isKnown = card ?? names?.mine;
  // "Not me": the next student gets no draft and no notice.
  if (knownIn === run.id && !isKnown) {
    ballots.clear();
    warn("");
  }
  knownIn = isKnown ? run.id : "";
  if (noticeRun && noticeRun !== run.id) warn("");
  const current = late.step?.(connection.state) ?? connection.state.current;
  loading ||= setTimeout(loadRest);
  const kept = run.kept_open !== current && run.kept_open;
  // A new question calls everybody back, but for those who are writing.
  if (!kept || (step !== run.id + current + run.finale && !shown?.ballot.element.querySelector("input")?.value)) aside = false;
  step = run.id + current + run.finale;
  const before = shown;
  shown = undefined;
  ballots.trim(run);
  for (const id of [current, kept]) {
    const poll = id && polls[id];
    const one = poll && ballots.findBallot(id);
    if (!one || id !== (aside ? kept : current)) continue;
    const { mine, ballot } = (shown = one);
    if (same(listOf(mine.recorded), listOf(poll.mine))) mine.recorded = undefined;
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
  /** @type {Load} */ (loadModule)("/lib/later.js").then(({ completePhone }) => completePhone(connection, { ...ballots, render }, late), () => setTimeout(loadRest, 5000));
}

/** @param {string} text @param {string} [run] */
function warn(text, run) {
  noticeRun = run;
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
  ballots = createBallotStore(connection, { render, warn, isShown: (mine) => shown?.mine === mine });
  wait(t("joined"), t("waiting"));
  connection.onState(render);
  connection.onStatus((status) => showStatus(status, words));
  connection.onOutcome(({ request, error, outOfReach }) => {
    const { type, poll_id, choice, name, run, version } = Object(request);
    // The phone may be in another student's hands by the next class.
    if (run !== connection.state?.run.id) return;
    const poll = connection.state?.polls[poll_id] ?? ballots.listBallots().find((one) => one.run === run && one.id === poll_id)?.poll;
    const what = type === "withdraw_vote" ? t("takeBack") : choice ? poll && describe({ ...poll, ...version }, choice) : name;
    if (what) warn(explainOutcome(what, error, outOfReach), run);
    else if (choice && error) warn(explain(error), run);
  });
  byId("status").before(createTimer(connection));
} catch (error) {
  wait(t("notJoined"), (Object(error).code === "bad_token" && words.codeHow) || explain(error));
  setText(byId("status"), t("notJoined"));
}

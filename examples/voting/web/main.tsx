// Starts the presenter's page: it connects, and draws the header and the places. On the teacher's
// phone the page is the remote.

// oxlint-disable-next-line import/no-unassigned-import -- first, so that all modules have the words
import "./words";
// oxlint-disable-next-line import/no-unassigned-import -- it mends old browsers
import "./polyfills";
import { signal } from "@preact/signals";
import { render } from "preact";
import type { VNode } from "preact";
import { connect, sha256 } from "/ftweb/client.js";
import { byId, guardClicks, showStatus } from "/ftweb/kit.js";
import { insist, load, loadText } from "/lib/later.js";
import { explain, explainOutcome, t, words } from "/lib/words.js";
import { Claims } from "./alerts/claims";
import { Warnings } from "./alerts/warnings";
import { watchAddress } from "./classes/address";
import { watchIdle } from "./classes/idle";
import { watchTiedRuns } from "./classes/untying";
import { AddNotices } from "./merge/add-controls";
import { AddDialog } from "./merge/add-dialog";
import { LateVotesBox } from "./late/late-box";
import { UncountedList } from "./late/uncounted-list";
import { watchSetAside } from "./merge/set-aside";
import { runHasBegun, runIsOver } from "./handover/current-run";
import { watchHandover } from "./handover/pending";
import { watchRemovedPhones } from "./handover/shut-out";
import { Header } from "./header";
import { watchFlags } from "./model/flags";
import { upgradeFlags } from "./model/flags-upgrade";
import { setFirstPlace } from "./model/place";
import { attachConnection, state } from "./model/server";
import { watchMissingFiles } from "./model/stored-files";
import { acceptDecimalCommas } from "./ui/decimal-comma";
import { Places } from "./places";
import { watchEarlier } from "./results/column-earlier";
import { RunSlot } from "./results/run-slot";
import { watchAhead } from "./slides/ahead";
import { Dialogs } from "./ui/dialog";
import { Notice, showNotice } from "./ui/notice";

const ready = signal(false);
const refusal = signal("");

const Page = (): VNode => (
  <RunSlot.Provider value={UncountedList}>
    <header class="frame scroller">
      <Header ready={ready.value} />
      <div class="messages">
        <div data-ftweb-notices />
        {ready.value && (
          <div id="alerts">
            <Claims />
            <Warnings />
            <AddNotices />
            <LateVotesBox />
          </div>
        )}
        <Notice />
      </div>
    </header>
    {ready.value ? <Places /> : <WaitingScreen />}
    <AddDialog />
    <Dialogs />
  </RunSlot.Provider>
);

const WaitingScreen = (): VNode => (
  <main id="waiting">
    <h1 id="waiting-title">{t(refusal.value ? "notJoined" : "connecting")}</h1>
    <p id="waiting-text" class="soft">
      {refusal.value}
    </p>
  </main>
);

/**
 * Loads what this page needs to open and seal right answers, and to save results, once the laptop
 * is gone.
 */
function preloadModules(connection: VotingConnection): void {
  void insist(() => Promise.all([connection.sealingKey(), sha256("")]));
  void load("/ftweb/xlsx.js");
  void loadText(connection);
}

/** Whether the class is at a question or slide, or works at its own pace. */
const isTeaching = (): boolean =>
  (state.value.current !== null || !!state.value.run.paced) &&
  runHasBegun.value &&
  !runIsOver.value;

async function startPage(connection: VotingConnection): Promise<void> {
  connection.onStatus((status) => showStatus(status, words));
  if (!connection.presenter) return showRefusal({ code: "bad_token" });
  connection.onOutcome(({ request, error, before, outOfReach }) => {
    const { type = "", question, poll_id = "" } = Object(request) as Record<string, string>;
    if (error ?? before.error ?? outOfReach !== undefined) {
      const about = question ?? connection.state?._questions[poll_id]?.question;
      showNotice(explainOutcome(about ?? type, error, outOfReach));
    }
  });
  preloadModules(connection);
  await attachConnection(connection);
  watchHandover();
  watchEarlier();
  watchIdle();
  watchAddress();
  watchRemovedPhones();
  watchFlags();
  void upgradeFlags();
  watchMissingFiles();
  watchTiedRuns();
  watchSetAside();
  watchAhead();
  if (isTeaching()) setFirstPlace("present");
  ready.value = true;
}

function showRefusal(error: { code?: string }): void {
  refusal.value = error.code === "bad_token" ? t("presenters_only") : explain(error);
}

guardClicks();
acceptDecimalCommas();
render(<Page />, byId("app"));
connect<VotingState>("classroom-vote", { words: { ...words, rescueApp: "voting" } }).then(
  startPage,
  showRefusal,
);

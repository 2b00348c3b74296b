/** A phone's part: it follows the laptop's cues, and says what it sees (`Facts` in record.py). */

import { onReplaced } from "./apart.js";

import { connect } from "/ftweb/client.js";
import { byId, errorInWords, setText, showStatus } from "/ftweb/kit.js";

import { answers, canStore, kindOfPhone, STOPPED } from "./probes.js";
import { CAN_LISTEN, SleepWatch } from "./sleep.js";

/** @typedef {{ step: string, phones: string[], nameUrl: string, listener: number }} Cue */

const ASKING = new Set(["socket", "lock", "host", "laptop", "back", "sleep"]);
const WITHOUT_BRIDGE = new Set(["laptop", "sleep"]);
const NAME_ATTEMPTS = 3;

/** Longer than any outage that the rehearsal stages. */
const GIVE_UP_SECONDS = 150;

class Phone {
  /** @type {Cue} */
  cue = { step: "", phones: [], nameUrl: "", listener: 0 };
  sleep = new SleepWatch();
  /** @type {Record<"storage" | "name" | "linked", boolean | null>} */
  found = { storage: null, name: null, linked: null };
  /** @type {Set<string>} */
  answered = new Set();
  /** @type {Set<string>} */
  busy = new Set();
  nameFailures = 0;
  lonelySeconds = 0;
  sleptInOutage = false;
  ended = false;

  /** @param {import("/ftweb/client.js").Connection} connection */
  constructor(connection) {
    this.connection = connection;
  }

  async start() {
    onReplaced((text) => this.end(text));
    this.connection.onLive("cue", (cue) => {
      if (cue !== null) this.follow(/** @type {Cue} */ (cue));
    });
    this.connection.onStatus(() => this.tell());
    document.addEventListener("visibilitychange", () => this.tell());
    setInterval(() => this.tick(), 1000);
    this.found.storage = await canStore();
  }

  /** @param {Cue} cue */
  follow(cue) {
    // A phone that is locked hears no later cue, so these two are one step to it.
    this.cue = cue.step === "lock-others" ? { ...cue, step: "sleep" } : cue;
    if (this.cue.step === "sleep") this.sleep.start();
    else this.sleep.stop();
    const number = cue.phones.indexOf(this.connection.deviceId) + 1;
    byId("number").hidden = number === 0;
    setText(byId("number"), `Phone ${number}`);
    if (cue.step === "done")
      this.end("Done. The laptop shows the result. You can close this page.");
    else if (number === 0 && cue.step !== "join")
      this.end("The rehearsal has begun without this phone.");
    this.tell();
  }

  /** Says what the person with this phone should do. */
  instruct() {
    const number = this.cue.phones.indexOf(this.connection.deviceId) + 1;
    if (number === 0) return;
    let text = "Keep this page open, and follow the laptop’s screen.";
    if (this.cue.step === "sleep") {
      if (number === this.cue.listener) text = "Keep this phone unlocked.";
      else if (this.answered.has("sleep")) text = "Back in the class. Keep this phone unlocked.";
      else if (this.sleep.slept) text = "Looking for the class. Keep this phone unlocked.";
      else if (!this.sleep.hidden) text = "Lock this phone now, until the laptop says otherwise.";
    }
    setText(byId("text"), text);
  }

  tick() {
    if (this.ended || document.hidden) return;
    this.tell();
    void this.once("name", () => this.tryName());
    void this.once(this.cue.step, () => this.answer(this.cue.step));
    this.lonelySeconds = this.connection.status().bridge === null ? this.lonelySeconds + 1 : 0;
    this.sleep.tick(this.lonelySeconds > 0);
    if (this.lonelySeconds > GIVE_UP_SECONDS) this.end(STOPPED);
  }

  tell() {
    if (this.ended) return;
    const status = this.connection.status();
    this.instruct();
    showStatus(status, { awakeWhy: "Tick this: a phone that locks itself cannot be tried." });
    if (this.cue.step === "laptop") {
      if (document.hidden) this.sleptInOutage = true;
      if (this.sleptInOutage) this.found.linked = null;
      else if (status.bridge === null) this.found.linked = status.channels > 0;
    }
    // A value is refused until the first host has declared its topic.
    if (this.cue.step === "" || status.bridge === null) return;
    this.connection.live("phone", {
      ...kindOfPhone(),
      ...this.found,
      ...this.sleep.report(),
      listens: CAN_LISTEN && status.role !== "observer",
      ways_back: status.waysBack,
      python: status.standby === "unable" ? false : status.ready || null,
      step: this.cue.step,
      visible: !document.hidden,
      channels: status.channels,
      answered: [...this.answered],
    });
  }

  /**
   * Make an attempt, unless one of that name is under way. The next tick repeats one that fails.
   * @param {string} name
   * @param {() => Promise<void>} attempt
   */
  async once(name, attempt) {
    if (this.busy.has(name)) return;
    this.busy.add(name);
    await attempt().catch(() => undefined);
    this.busy.delete(name);
    this.tell();
  }

  async tryName() {
    // A download of Python can hold the answer up.
    const isFair = () => {
      const { bridge, standby } = this.connection.status();
      return bridge !== null && standby !== "loading" && !document.hidden;
    };
    if (this.found.name !== null || this.cue.nameUrl === "" || !isFair()) return;
    if (await answers(this.cue.nameUrl)) this.found.name = true;
    else if (isFair() && ++this.nameFailures >= NAME_ATTEMPTS) this.found.name = false;
  }

  /** @param {string} step */
  async answer(step) {
    if (!ASKING.has(step) || this.answered.has(step)) return;
    if (WITHOUT_BRIDGE.has(step) && this.connection.status().bridge !== null) return;
    if (step === "sleep" && !this.sleep.slept) return;
    await this.connection.send({ type: "answer", step });
    // A phone that waited for the laptop, or that only answers itself, has not gone on with a class.
    const { bridge, quorum, channels } = this.connection.status();
    if (!WITHOUT_BRIDGE.has(step) || (bridge === null && quorum && channels > 0))
      this.answered.add(step);
  }

  /** @param {string} text */
  end(text) {
    if (this.ended) return;
    this.ended = true;
    this.connection.close();
    setText(byId("text"), text);
    const awake = byId("awake").querySelector("input");
    if (awake?.checked) awake.click();
    byId("awake").remove();
  }
}

connect()
  .then((connection) => new Phone(connection).start())
  .catch((error) => setText(byId("text"), errorInWords(error)));

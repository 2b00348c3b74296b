/** The chat's page: one conversation at a time, and the forms below it. */

import { byId, guardClicks, h, onPress, setAttribute, setText, showStatus } from "/ftweb/kit.js";
import { limitLength } from "/ftweb/text.js";

import { startBoard } from "./lib/board.js";
import { connection, conversationOf, keyedList, me, nameOf, ROOM } from "./lib/chat.js";
import { offerClaim, startClaims } from "./lib/claims.js";
import { createComposer } from "./lib/composer.js";
import { createMessage } from "./lib/message.js";
import { startModeration } from "./lib/moderation.js";
import { createOutbox } from "./lib/outbox.js";
import { keepSendingReceipts, markSeen } from "./lib/receipts.js";

/** @import { State } from "./lib/chat.js" */

/** Messages that are drawn at first, and with each "Show earlier messages". */
const PAGE = 100;
const NEARLY_FULL_BYTES = 300_000;
/** As in app.py. */
const NAME_CHARS = 40;

const { box: text, write } = createComposer(say, attach);
const scroller = byId("scroller");
const wide = matchMedia("(min-width: 60rem)");
const outbox = createOutbox(draw);
const drawMessages = keyedList(byId("messages"), createMessage);
const drawChats = keyedList(byId("chats"), createChatButton);
/** One per conversation, so private text never slips into the room. */
const drafts = new Map();

let conversation = ROOM;
let limit = PAGE;
/** Whether the list follows new messages. It stops when the reader scrolls up. */
let following = true;
let scrolledTo = 0;

/** @param {string} next */
function talkTo(next) {
  drafts.set(conversation, text.value);
  write(drafts.get(next) ?? "");
  conversation = next;
  limit = PAGE;
  following = true;
  setAttribute(byId("board"), "open", wide.matches);
  draw();
  text.focus();
}

/** @param {string} key */
function createChatButton(key) {
  const [name, count] = [h("bdi"), h("span")];
  const element = h("button", { class: "plain", onclick: () => talkTo(key) }, name, count);
  return {
    element,
    /** @param {number} unread */
    update(unread) {
      setText(name, key === ROOM ? "Everybody" : `@${nameOf(key)}`);
      setText(count, unread && !isReading(key) ? ` · ${unread} new` : "");
      setAttribute(element, "aria-pressed", `${key === conversation}`);
    },
  };
}

/** @param {string} key */
function isReading(key) {
  return key === conversation && following && !document.hidden;
}

function draw() {
  const { state } = connection;
  if (!state) return;
  const all = [
    ...Object.entries(state.log),
    ...Object.entries(state.mine ?? {}),
    ...outbox.messages,
  ];
  const here = all.filter(([, one]) => conversationOf(one) === conversation);
  const shown = here.slice(-limit);
  const read = state.private.mine?.read ?? Infinity;
  const unread = new Map([[ROOM, 0]]);
  for (const [, one] of all) {
    const key = conversationOf(one);
    const isNew = one.by !== me && (one.number ? one.number > read : one.state !== "read");
    unread.set(key, (unread.get(key) ?? 0) + Number(isNew));
  }
  if (!unread.has(conversation)) unread.set(conversation, 0);
  const total = [...unread].reduce((sum, [key, count]) => sum + (isReading(key) ? 0 : count), 0);
  document.title = total ? `(${total}) Chat` : "Chat";
  byId("main").hidden = false;
  byId("earlier").hidden = here.length <= limit;
  drawChats([...unread]);
  drawMessages(shown);
  drawForms(state);
  follow();
  if (isReading(conversation)) markSeen(conversation, shown);
}

function follow() {
  if (!following) return;
  scroller.scrollTop = scroller.scrollHeight;
  scrolledTo = scroller.scrollTop;
}

function isAtEnd() {
  return scroller.scrollHeight - scroller.scrollTop - scroller.clientHeight < 4;
}

/** @param {State} state */
function drawForms(state) {
  const self = state.people[me];
  const wasRegistering = byId("register").contains(document.activeElement);
  byId("register").hidden = Boolean(self?.named);
  byId("compose").hidden = !self?.named;
  byId("attach").hidden = conversation !== ROOM;
  if (wasRegistering && self?.named) text.focus();
  const why =
    self?.ruling === "taken"
      ? `The moderator gave “${self.name}” to another device.`
      : `Somebody chose “${self?.name}” before you while the network was split.`;
  const lost = `${why} Please choose another name. Your messages stay.`;
  setText(byId("lost"), self && !self.named ? lost : "");
  setText(byId("to"), `Message to ${conversation === ROOM ? "everybody" : nameOf(conversation)}`);
  setText(byId("hint"), hint(state));
}

/** @param {State} state */
function hint({ people, private: { mine }, rules, free }) {
  if (mine?.muted) return "The moderator has muted you.";
  if (people[conversation]?.ruling === "taken")
    return "This name has moved to another device. What you write here goes to the old one.";
  if (conversation !== ROOM) return "Private: only the two of you can read this.";
  if (free < NEARLY_FULL_BYTES)
    return "The chat is nearly full. Print the log to keep old messages.";
  return rules.approval ? "The moderator approves posts before others see them." : "";
}

/** @param {string} words */
function say(words) {
  following = true;
  void outbox.say(conversation, words);
}

/** @param {File} file */
function attach(file) {
  if (byId("compose").hidden) throw new Error("Choose a name first.");
  if (conversation !== ROOM) throw new Error("Files can only be shared with everybody.");
  following = true;
  void outbox.attach(file);
}

guardClicks();
limitLength(/** @type {HTMLInputElement} */ (byId("name")), NAME_CHARS);
onPress(byId("register"), async (data) => {
  const at = connection.time();
  const key = await connection.sealingKey();
  await connection.send({ type: "register", name: data.get("name"), key, at }).catch((error) => {
    offerClaim(error.code);
    throw error;
  });
});
byId("earlier").onclick = () => {
  const top = byId("messages").firstElementChild;
  limit += PAGE;
  following = false;
  draw();
  scroller.focus();
  top?.scrollIntoView({ block: "nearest" });
};
scroller.onscroll = () => {
  const before = following;
  following = isAtEnd() || (following && scroller.scrollTop >= scrolledTo);
  scrolledTo = scroller.scrollTop;
  if (following !== before) draw();
};
const resizes = new ResizeObserver(follow);
resizes.observe(scroller);
resizes.observe(byId("messages"));
document.addEventListener("visibilitychange", draw);

setAttribute(byId("board"), "open", wide.matches);
startBoard(outbox.report, talkTo);
startClaims(NAME_CHARS);
if (connection.presenter) startModeration();
connection.onState(draw);
connection.onStatus((status) => {
  showStatus(status);
  draw();
});
connection.onOutcome(({ request, error, outOfReach }) => {
  const { text: words } = /** @type {{ text?: string }} */ (request);
  const what = words ? `Your message “${words}”` : "Something that you sent while cut off";
  if (error) setText(byId("notice"), `${what} was refused after all. ${error.message}`);
  else if (outOfReach !== undefined) setText(byId("notice"), `${what} ${outOfReach ? "is delayed until the other devices are back" : "has arrived"}.`);
});
// Load the sealing code now, while the laptop can serve it. If that fails, first use retries.
connection.sealingKey().catch(() => {});
void keepSendingReceipts();

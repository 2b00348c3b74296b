/** One message on the screen. */

import { download, save } from "/ftweb/files.js";
import { byId, h, onPress, setAttribute, setText } from "/ftweb/kit.js";
import { drawText } from "/ftweb/text.js";

import { ask, connection, me, nameOf, tag, timeOf } from "./chat.js";
import { openWhisper, progressInWords } from "./outbox.js";

/** @import { Message } from "./chat.js" */

const STATES = {
  held: "Waiting for approval",
  declined: "Not approved",
  sent: "Sent, waiting for delivery",
  delivered: "Delivered",
  read: "Read",
};
const DELETABLE = ["declined", "sent", "delivered"];

/** How many others a post has reached. @param {"delivered" | "read"} step @param {number} number */
function countOthers(step, number) {
  const { state } = connection;
  const counts = Object.entries(state?.receipts[step] ?? {}).filter(([at]) => Number(at) >= number);
  const own = Number((state?.private.mine?.[step] ?? 0) >= number);
  return counts.reduce((sum, [, people]) => sum + people, 0) - own;
}

/** A sent message's delivery state. @param {Message} message */
function stateInWords({ progress, state, number = 0 }) {
  if (progress) return progress;
  if (state) return STATES[state];
  const others = Object.keys(connection.state?.people ?? {}).filter((device) => device !== me);
  const [read, delivered] = [countOthers("read", number), countOthers("delivered", number)];
  if (read) return `Read by ${read} of ${others.length}`;
  if (delivered) return `Delivered to ${delivered} of ${others.length}`;
  return "Sent";
}

/** @param {import("/ftweb/files.js").Manifest} file */
function createDownload(file) {
  const size =
    file.size < 1e6 ? `${Math.ceil(file.size / 1e3)} kB` : `${(file.size / 1e6).toFixed(1)} MB`;
  const button = h("button", { type: "button", class: "quiet" }, "Save ", h("bdi", {}, file.name));
  const note = h("small", { class: "soft", "aria-live": "off" }, size);
  const element = h("div", {}, button, note);
  onPress(button, async () => {
    const task = download(file, { onProgress: (now) => setText(note, progressInWords(now)) });
    save(await task.done, file.name);
  });
  return element;
}

/** @param {string} id @param {Message} first */
export function createMessage(id, first) {
  const own = first.by === me;
  let { discard } = first;
  /** @param {string} label @param {object} request @param {string} next - takes the focus. */
  function action(label, request, next) {
    const onclick = () => {
      byId(next).focus();
      if (discard) discard();
      else void ask({ ...request, message: id });
    };
    return h("button", { type: "button", class: "quiet", onclick }, label);
  }
  const withdraw = action("Delete", { type: "withdraw" }, "scroller");
  const remove = action("Remove", { type: "remove" }, "scroller");
  const approve = action("Approve", { type: "review", approved: true }, "held-count");
  const decline = action("Decline", { type: "review", approved: false }, "held-count");
  const name = h("bdi");
  const time = h("span", { class: "soft" });
  const text = h("div", { class: "text", dir: "auto" }, first.status ? tag(first.status) : null);
  const state = h("span", { class: "state soft" });
  const element = h(
    "li",
    { class: own ? "message own" : "message" },
    h("small", { class: "row" }, h("b", {}, name), time, remove),
    text,
    h("small", { class: "row", "aria-live": "off" }, state, withdraw, approve, decline),
  );
  /** @type {string | undefined} */
  let drawn;
  /** @param {string} words */
  function draw(words) {
    if (words !== drawn) drawText(text, (drawn = words), ["code", "links"]);
  }
  if (first.sealed) {
    void openWhisper(id, first.sealed).then((opened) =>
      opened === null ? text.append(h("i", { class: "soft" }, "This message cannot be opened.")) : draw(opened),
    );
  }
  /** @type {HTMLElement | undefined} */
  let file;
  return {
    element,
    /** @param {Message} message */
    update(message) {
      setText(name, nameOf(message.by));
      setAttribute(name, "class", connection.state?.people[message.by]?.presenter && "tag");
      setText(time, timeOf(message.at) + (message.late ? ", written while cut off" : ""));
      if (message.text !== undefined) draw(message.text);
      if (message.file && !file) text.after((file = createDownload(message.file)));
      if (own) setText(state, stateInWords(message));
      discard = message.discard;
      withdraw.hidden = !(discard || (own && DELETABLE.includes(message.state ?? "")));
      remove.hidden = !(connection.presenter && message.number);
      approve.hidden = decline.hidden = !(connection.presenter && message.state === "held");
    },
  };
}

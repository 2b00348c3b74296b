/**
 * The page: the list of files, sharing and downloading.
 *
 * 1. The class sees a file as soon as it has been read; its bytes follow.
 * 2. ftweb keeps each file on two devices and counts the copies. The page only says which files there
 *    are (`keep`).
 * 3. A download finishes if its file is removed, and starts again if it is replaced.
 *
 * @module
 */

import { connect } from "/ftweb/client.js";
import { download, FileError, filesFrom, keep, onCounted, onHeld, save, share } from "/ftweb/files.js";
import { byId, errorInWords, guardClicks, onPress, setAttribute, setChildren, setText, showStatus } from "/ftweb/kit.js";
import { limitLength } from "/ftweb/text.js";
import { onBrought, onChosen } from "./lib/choose.js";
import { hasPreview, hintFor, preview } from "./lib/preview.js";
import { createRow } from "./lib/row.js";
import * as words from "./lib/words.js";

/**
 * @typedef {import("/ftweb/files.js").Manifest} Manifest
 * @typedef {import("./lib/row.js").Act} Act
 * @typedef {{id: string, manifest: Manifest, by: string, by_name: string, by_presenter: boolean, at: number,
 *   version: number, upload: {percent: number, job: string | null} | null,
 *   removed: "sharer" | "presenter" | null}} SharedFile
 * @typedef {{removed: "sharer" | "presenter", mine?: SharedFile, _of?: Record<string, SharedFile>}} RemovedFile
 * @typedef {{everybody: boolean, files: Record<string, SharedFile | RemovedFile>}} State
 * @typedef {{purpose: "share" | "get" | "preview", task: import("/ftweb/files.js").Task<unknown>,
 *   progress?: import("/ftweb/files.js").FileProgress}} Transfer
 * @typedef {ReturnType<typeof createRow>} Row
 * @typedef {{key: string, file: SharedFile, row: Row, note: string}} Item a file of the list
 */

/** A sharer reports this often. app.py notices when the reports stop. */
const REPORT_MS = 2_500;
/** Browsers drop downloads that come in a burst. */
const BETWEEN_SAVES_MS = 200;
/** As in app.py. */
const FILES = 60;
const FILES_EACH = 10;
const NAME_CHARS = 40;

/** @type {import("/ftweb/client.js").Connection} */
let connection;
let mayShare = false;
/** @type {Map<string, Item>} */
const items = new Map();
/** Uploads and downloads, by their file's key. @type {Map<string, Transfer>} */
const transfers = new Map();
/** Uploads that are not in the list yet. @type {Map<Transfer, {file: File, row: Row}>} */
const unlisted = new Map();
/** SHA-256 of the files on this device. @type {readonly string[]} */
let held = [];
/** How many devices have each file, by its id. @type {Readonly<Record<string, number>>} */
let counts = {};
/** Phones have the first, presenters the second. */
const nameField = /** @type {HTMLInputElement | null} */ (document.getElementById("name"));
const everybody = /** @type {HTMLInputElement | null} */ (document.getElementById("everybody"));

// --- drawing --------------------------------------------------------------------------------

function render() {
  if (connection.state === undefined) return;
  for (const [transfer, { file, row }] of unlisted) {
    row.update({ name: file.name, facts: words.size(file.size), acts: controls(transfer), progress: transfer.progress });
  }
  const shown = [...items.values()]
    .filter(({ key, file }) => !file.removed || isMine(file) || transfers.has(key))
    .sort((a, b) => b.file.at - a.file.at);
  for (const item of shown) draw(item);
  const elements = [...unlisted.values(), ...shown].map(({ row }) => row.element);
  const list = byId("files");
  const focused = list.contains(document.activeElement);
  setChildren(list, elements);
  if (focused && !list.contains(document.activeElement)) list.focus({ preventScroll: true });
  setAttribute(byId("add"), "hidden", !mayShare);
  setAttribute(byId("all"), "hidden", shown.filter(isReady).length < 2);
  setAttribute(byId("empty"), "hidden", elements.length > 0);
  setText(byId("empty-title"), "No files yet.");
  setText(byId("empty-text"), `What ${mayShare ? "anybody" : "the presenter"} shares appears here at once.`);
}

/** @param {Item} item */
function draw({ key, file, row, note }) {
  const { manifest, upload, removed } = file;
  const transfer = transfers.get(key);
  const stopped = upload?.job === null && transfer?.purpose !== "share";
  let where = words.holders(connection.status().bridge !== null, counts[file.id] ?? 0);
  if (upload) where = stopped ? "upload stopped" : `uploading, ${upload.percent}%`;
  if (stopped) note = file.by === connection.deviceId ? "Share the same file again to finish." : "The sharer has left.";
  if (removed) note = `Removed by the ${removed}.`;
  row.update({
    name: manifest.name,
    sharer: { ...file, when: words.time(file.at, connection.time()) },
    facts: [words.size(manifest.size), where, file.version > 1 && `version ${file.version}`].filter(Boolean).join(" · "),
    acts: transfer ? controls(transfer) : actsFor(file),
    look: removed ? "removed" : held.includes(manifest.sha256) ? "held" : "idle",
    progress: transfer?.progress,
    note,
    hint: removed ? "" : hintFor(manifest),
  });
}

/** @param {Transfer} transfer @returns {Act[]} */
function controls({ progress }) {
  return [progress?.phase === "paused" ? "resume" : "pause", "cancel"];
}

/** @param {SharedFile} file */
function actsFor(file) {
  const { removed } = file;
  const offered = {
    get: !removed,
    preview: !removed && hasPreview(file.manifest),
    replace: !removed && isMine(file) && mayShare,
    remove: !removed && isMine(file),
    delete: removed,
    restore: removed && mayShare && (removed === "sharer" || connection.presenter),
  };
  return Object.entries(offered).flatMap(([act, on]) => (on ? [/** @type {Act} */ (act)] : []));
}

/** Whether this page may change the file. @param {SharedFile} file */
function isMine(file) {
  return connection.presenter || file.by === connection.deviceId;
}

/** @param {Item} item */
function isReady({ file }) {
  return !file.removed && !file.upload;
}

/** @param {string} text */
function aloud(text) {
  setText(byId("aloud"), text);
}

/** @param {unknown} error */
function complain(error) {
  if (!isCancelled(error)) setText(byId("problem"), error instanceof FileError ? error.message : errorInWords(error));
}

/** @param {unknown} error */
function isCancelled(error) {
  return error instanceof FileError && error.code === "closed";
}

// --- buttons and downloads --------------------------------------------------------------------

/** @param {Item} item @param {Act} act */
async function perform(item, act) {
  setText(byId("problem"), "");
  if (act === "get" || act === "preview") {
    await get(item, act);
  } else if (act === "replace") {
    onChosen("replacement", (file) => offer(file, item.key));
    byId("replacement").click();
  } else if (act === "remove" || act === "restore" || act === "delete") {
    await connection.send({ type: act, file: item.key });
    aloud(`${item.file.manifest.name} has been ${act}d.`);
  } else {
    control(transfers.get(item.key), act);
  }
}

/** @param {Transfer | undefined} transfer @param {Act} act */
function control(transfer, act) {
  if (act === "pause" || act === "resume" || act === "cancel") transfer?.task[act]();
}

/**
 * Fetch a file's missing chunks, then save or show it.
 *
 * @param {Item} item
 * @param {"get" | "preview"} purpose
 * @returns {Promise<boolean>} false if somebody pressed Cancel
 */
async function get(item, purpose, note = "") {
  const { id, manifest } = item.file;
  const task = download(manifest, { onProgress: (progress) => advance(transfer, progress) });
  /** @type {Transfer} */
  const transfer = { purpose, task };
  transfers.set(item.key, transfer);
  item.note = note;
  render();
  try {
    const blob = await task.done.finally(() => transfers.delete(item.key));
    if (purpose === "get") {
      save(blob, manifest.name);
      item.note = `${note} Saved.`.trim();
      aloud(`${manifest.name}: ${item.note}`);
    } else {
      void preview(blob, manifest).catch(complain);
    }
    return true;
  } catch (error) {
    if (!items.has(item.key)) {
      setText(byId("problem"), `${manifest.name} was deleted before the download finished.`);
      return true;
    }
    if (item.file.id !== id && purpose === "get") return get(item, purpose, "The file was replaced.");
    item.note = isCancelled(error) ? "Cancelled." : errorInWords(error);
    aloud(`${manifest.name}: ${item.note}`);
    return !isCancelled(error);
  } finally {
    render();
  }
}

/** Save one file after another. Cancelling one cancels the rest. */
async function getAll() {
  for (const key of [...items.keys()]) {
    const item = items.get(key);
    if (!item || !isReady(item) || transfers.has(key)) continue;
    if (!(await get(item, "get"))) return;
    await new Promise((resolve) => setTimeout(resolve, BETWEEN_SAVES_MS));
  }
}

/** @param {Transfer} transfer @param {import("/ftweb/files.js").FileProgress} progress */
function advance(transfer, progress) {
  transfer.progress = progress;
  render();
}

// --- sharing ----------------------------------------------------------------------------------

/** @param {DragEvent | ClipboardEvent} event */
async function offerBrought(event) {
  if (!mayShare) throw new Error("Only the presenter may share files at the moment.");
  for (const file of await filesFrom(event, connection.presenter ? FILES : FILES_EACH)) void offer(file);
}

/** @param {File} file @param {string} [replaced] the key of the file that it replaces */
async function offer(file, replaced) {
  const named = nameField?.reportValidity() ?? true;
  setText(byId("problem"), named ? "" : `Shorten your name, then share ${file.name} again.`);
  if (!named) return;
  const task = share(file, { onProgress: (progress) => advance(transfer, progress) });
  /** @type {Transfer} */
  const transfer = { purpose: "share", task, progress: { phase: "hashing", bytes: 0, size: file.size, from: [] } };
  unlisted.set(transfer, { file, row: createRow(null, (act) => control(transfer, act)) });
  render();
  try {
    const { id, manifest } = await task.described;
    const shared = { manifest, name: nameField?.value ?? "" };
    const same = [...items.values()].filter((item) => item.file.id === id && !item.file.removed);
    if (replaced) {
      await task.done; // the old version stays if this fails
      await connection.send({ type: "replace", file: replaced, ...shared });
    } else if (same.some(isReady)) {
      await task.done; // the laptop may have lost it
    } else {
      const begun = same.find((item) => isMine(item.file));
      const reply = begun ? { file: begun.key } : await connection.send({ type: "add", ...shared });
      await upload(/** @type {{file: string}} */ (reply).file, id, transfer);
    }
    aloud(`${manifest.name} has been shared.`);
  } catch (error) {
    task.cancel();
    complain(error);
  } finally {
    unlisted.delete(transfer);
    render();
  }
}

/**
 * Report an upload's progress. Delete the listed file if the upload fails or is cancelled.
 *
 * @param {string} key
 * @param {string} id
 * @param {Transfer} transfer
 */
async function upload(key, id, transfer) {
  if (!transfers.has(key)) {
    unlisted.delete(transfer);
    transfers.set(key, transfer);
  }
  const reports = setInterval(() => {
    if (connection.status().state === "offline" || connection.status().hostId === null) return;
    const percent = Math.floor((100 * (transfer.progress?.bytes ?? 0)) / (transfer.progress?.size || 1));
    connection.send({ type: "progress", file: key, percent }).catch(() => undefined); // another follows
  }, REPORT_MS);
  try {
    await transfer.task.done;
  } catch (error) {
    const replaced = items.has(key) && items.get(key)?.file.id !== id;
    if (!replaced) connection.send({ type: "delete", file: key }).catch(() => undefined); // it may be gone
    throw error;
  } finally {
    clearInterval(reports);
    if (transfers.get(key) === transfer) transfers.delete(key);
  }
  await connection.send({ type: "complete", file: key });
}

// --- news -------------------------------------------------------------------------------------

/**
 * Returns the file of a list entry. Of another's removed file, a page knows only what it was downloading.
 *
 * @param {string} key
 * @param {SharedFile | RemovedFile} listed
 * @returns {SharedFile | undefined}
 */
function unwrap(key, listed) {
  if ("id" in listed) return listed;
  const downloading = transfers.has(key) ? items.get(key)?.file : undefined;
  return listed.mine ?? Object.values(listed._of ?? {})[0] ?? (downloading && { ...downloading, removed: listed.removed });
}

/** @param {State} state */
function onState(state) {
  mayShare = state.everybody || connection.presenter;
  if (everybody) everybody.checked = state.everybody;
  /** @type {Record<string, SharedFile>} */
  const known = {};
  for (const [key, listed] of Object.entries(state.files)) {
    const file = unwrap(key, listed);
    if (file) known[key] = file;
  }
  const files = Object.entries(known);
  const changed = files.length !== items.size || files.some(([key, { id }]) => items.get(key)?.file.id !== id);
  if (changed) keep(files.map(([, { manifest }]) => manifest));
  for (const [key, item] of items) {
    if (known[key]?.id === item.file.id) continue;
    transfers.get(key)?.task.cancel();
    item.note = "";
    if (!known[key]) items.delete(key);
  }
  for (const [key, file] of files) {
    /** @type {Item} */
    const item = items.get(key) ?? {
      key,
      file,
      row: createRow(key, (act) => void perform(item, act).catch(complain)),
      note: "",
    };
    item.file = file;
    items.set(key, item);
    if (nameField && file.by === connection.deviceId) nameField.defaultValue = file.by_name;
  }
  render();
}

/** @param {import("/ftweb/client.js").FtwebStatus} status */
function onStatus(status) {
  showStatus(status, { "taking-over": "Switching host, downloads continue" });
  if (everybody) {
    setAttribute(byId("side"), "hidden", !connection.presenter);
    setText(byId("people"), words.devices(status.participants));
  }
  render();
}

try {
  connection = await connect("classroom-files");
  connection.onState((state) => onState(/** @type {State} */ (state)));
  connection.onStatus(onStatus);
  onHeld((hashes) => {
    held = hashes;
    render();
  });
  onCounted((browsers) => {
    counts = browsers;
    render();
  });
  onChosen("choose", offer);
  onBrought((event) => offerBrought(event).catch(complain));
  if (nameField) limitLength(nameField, NAME_CHARS);
  guardClicks();
  onPress(byId("all"), getAll);
  everybody?.addEventListener("change", () => {
    connection.send({ type: "set_sharing", everybody: everybody.checked }).catch(complain);
  });
} catch (error) {
  setText(byId("empty-title"), "Not joined");
  setText(byId("empty-text"), errorInWords(error));
}

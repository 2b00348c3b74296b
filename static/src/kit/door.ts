/**
 * The door in a presenter's join panel (docs/reference/classroom.md). The class looks at that panel, so it shows
 * only a quiet button, and a sign while the door is locked. The controls are in a dialog.
 *
 * A button never changes its meaning under a finger: what undoes or confirms a press is elsewhere.
 */

import type { AnyConnection } from "../client/connection";
import { deviceNumber } from "../client/device-number";
import { lock, newCode, readmit, remove, rollCall, type Device } from "../client/door";
import english from "../words/en/door";
import { chooseWords, type LanguageAttributes } from "../words/language";
import { guardClicks } from "./clicks";
import { h, setAttribute, setChildren, setText } from "./dom";
import { attempt } from "./press";
import type { OwnWords } from "./words";

type DoorWords = typeof english;

/** The build resolves it (words/language.ts). */
declare const require: (path: string) => unknown;
const requireWords = (language: string): unknown => require(`../words/${language}/door.ts`);

/** A longer list gets a field to search in. */
const FEW_DEVICES = 8;

export interface DoorParts {
  readonly sign: HTMLElement;
  readonly button: HTMLElement;
  update(connection: AnyConnection): void;
}

/** Makes a button that waits for what it does, and shows its error. */
type MakeButton = (
  text: string,
  testId: string,
  act: (connection: AnyConnection) => unknown,
) => HTMLButtonElement;

export function createDoor(own: OwnWords): DoorParts {
  const { words, language } = chooseWords(english, requireWords, own);
  const sign = h("p", {
    class: "door-sign",
    hidden: true,
    "data-testid": "door-locked",
    ...language,
  });
  setText(sign, words.doorLocked);
  const button = h("button", {
    type: "button",
    class: "quiet",
    "data-testid": "door",
    ...language,
  });
  setText(button, words.doorTitle);
  let latest: AnyConnection | undefined;
  const closeText = own.close ?? "Close";
  button.addEventListener("click", () => latest && showDialog(latest, words, language, closeText));
  return {
    sign,
    button,
    update(connection) {
      latest = connection;
      setAttribute(sign, "hidden", !connection.status().locked);
    },
  };
}

function showDialog(
  connection: AnyConnection,
  words: DoorWords,
  language: LanguageAttributes,
  closeText: string,
): void {
  const problem = h("p", { class: "problem", role: "alert" });
  const done = h("p", { role: "status", "data-testid": "door-done" });
  const make: MakeButton = (text, testId, act) => {
    const made = h("button", { type: "button", class: "plain", "data-testid": testId }, text);
    guardClicks(made);
    made.addEventListener("click", () => {
      if (made.getAttribute("aria-disabled") === "true") return;
      void attempt(made, problem, () => act(connection));
    });
    return made;
  };
  const devices = h("div", { class: "door-devices" });
  const replace = async (keep: boolean): Promise<void> => {
    await newCode(connection, { keep });
    setText(done, words.doorCodeDone.replace("{}", connection.joinCode));
    sure.hidden = true;
    if (!keep) setChildren(devices, []);
  };
  const locks = make(words.doorLock, "door-lock", () => lock(connection, true));
  const unlocks = make(words.doorUnlock, "door-unlock", () => lock(connection, false));
  const sure = make(words.doorEndSure, "door-end-sure", () => replace(false));
  sure.hidden = true;
  const ends = make(words.doorEnd, "door-end", () => (sure.hidden = false));
  const calls = make(words.doorCall, "door-call", async () =>
    setChildren(devices, deviceList(await rollCall(connection), words, make)),
  );
  const close = h("button", { type: "button", class: "primary", autofocus: true }, closeText);
  const dialog = h(
    "dialog",
    { class: "door-dialog", "aria-label": words.doorTitle, ...language },
    h("header", {}, h("h2", {}, words.doorTitle), close),
    part(words.doorLockHow, locks, unlocks),
    part(
      words.doorCodeHow,
      make(words.doorCode, "door-code", () => replace(true)),
    ),
    part(words.doorEndHow, ends, sure),
    done,
    problem,
    part(`${words.doorCallHow} ${words.doorPrivate}`, calls),
    devices,
  );
  const stop = connection.onStatus(({ locked }) => showPair(locks, unlocks, locked));
  close.addEventListener("click", () => dialog.close());
  dialog.addEventListener("keydown", (event) => event.stopPropagation()); // a page's shortcuts
  dialog.addEventListener("close", () => {
    stop();
    dialog.remove();
  });
  document.body.append(dialog);
  dialog.showModal();
}

function part(how: string, ...buttons: HTMLElement[]): HTMLElement {
  return h("section", {}, h("div", {}, ...buttons), h("p", { class: "soft" }, how));
}

/** Of a button and the one that undoes it, only one can be pressed. Both keep the focus. */
function showPair(does: HTMLElement, undoes: HTMLElement, isDone: boolean): void {
  setAttribute(does, "aria-disabled", String(isDone));
  setAttribute(undoes, "aria-disabled", String(!isDone));
}

function deviceList(devices: readonly Device[], words: DoorWords, make: MakeButton): Node[] {
  if (devices.length === 0) return [h("p", {}, words.doorNobody)];
  const rows = devices
    .map((device) => ({ number: deviceNumber(device.deviceId), device }))
    .sort((one, other) => one.number.localeCompare(other.number))
    .map(({ number, device }) => ({ number, element: deviceRow(device, number, words, make) }));
  const find = h("input", { type: "search", autocomplete: "off", inputmode: "numeric" });
  find.addEventListener("input", () => {
    const digits = find.value.replaceAll(/\s/g, "");
    for (const { number, element } of rows) {
      element.hidden = !number.replace(" ", "").includes(digits);
    }
  });
  const list = h("ul", {}, ...rows.map(({ element }) => element));
  return rows.length > FEW_DEVICES ? [h("label", {}, words.doorFind, find), list] : [list];
}

function deviceRow(
  device: Device,
  number: string,
  words: DoorWords,
  make: MakeButton,
): HTMLElement {
  const button = (text: string, testId: string, removes: boolean): HTMLElement => {
    const made = make(text, testId, async (connection) => {
      await (removes ? remove : readmit)(connection, device.deviceId);
      show(removes);
    });
    setAttribute(made, "aria-label", `${text}: ${number}`);
    return made;
  };
  const removes = button(words.doorRemove, "door-remove", true);
  const readmits = button(words.doorReadmit, "door-readmit", false);
  const row = h("li", {}, h("b", {}, h("bdi", { dir: "ltr" }, number)), removes, readmits);
  const show = (removed: boolean): void => {
    setAttribute(row, "data-removed", removed);
    showPair(removes, readmits, removed);
  };
  show(device.removed);
  return row;
}

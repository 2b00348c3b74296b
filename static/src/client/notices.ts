/** Loaded by client.js when a presenter has a notice, so that phones need not load it. */

import { h, setAttribute, setChildren, setText } from "../kit/dom";
import { styleLink } from "../module";
import type { Choice, Notice } from "../protocol/page-status";
import { createNoticeTranslator, type NoticeTranslator, type Piece } from "./notice-translator";

type Answer = (notice: string, choice: string) => void;
type LookUp = NoticeTranslator["lookUp"];

interface Card {
  readonly element: HTMLElement;
  update(notice: Notice): void;
}

const TITLES: Readonly<Record<string, string>> = {
  conflict: "Choose which results to keep",
  data: "Results were set aside",
  database: "Changes were set aside",
  requests: "Some answers need a look",
  address: "Phones have lost this laptop",
  app: "A laptop needs a restart",
  audit: "Results differ from the signed answers",
};

/** The words of a choice's three steps. */
interface ChoiceWords {
  readonly ask: string;
  readonly question: string;
  readonly confirm: string;
  readonly waiting: string;
}

const KEEP_WORDS: ChoiceWords = {
  ask: "Keep these results",
  question: "Keep these, and set the other results aside?",
  confirm: "Yes, keep these",
  waiting: "Waiting for the laptops. Keep them all running.",
};

/** By the id of the choice. */
const AUDIT_WORDS: Readonly<Record<string, ChoiceWords>> = {
  signed: {
    ask: "Take these results",
    question: "Replace the phone’s results with those that the signed answers give?",
    confirm: "Yes, take these",
    waiting: "Waiting for the laptop. Keep it running.",
  },
  logged: {
    ask: "Leave them as they are",
    question: "Leave the phone’s results, although they differ from the signed answers?",
    confirm: "Yes, leave them",
    waiting: "Waiting for the laptop. Keep it running.",
  },
};

const isAudit = ({ kind }: Notice): boolean => kind === "audit";

/** Add the panel to the page: in the place that the page has for it, or else on top of the page. */
function mountPanel(panel: HTMLDetailsElement, language: string, direction: string): void {
  const host = document.createElement("ftweb-notices");
  const place = document.body.querySelector("[data-ftweb-notices]");
  const { href } = new URL("notices.css", import.meta.url);
  host.setAttribute("lang", language);
  host.setAttribute("dir", direction);
  setAttribute(host, "data-floating", !place);
  panel.addEventListener("toggle", () => setAttribute(host, "data-open", panel.open));
  host.attachShadow({ mode: "open" }).append(styleLink(href), panel);
  (place ?? document.body).append(host);
}

/** On an element with which the page itself tells of some notices: their ids, with spaces between. */
const REPLACES = "data-ftweb-replaces";

const listReplacedIds = (): string[] =>
  Array.from(document.body.querySelectorAll(`[${REPLACES}]`)).flatMap(
    (element) => element.getAttribute(REPLACES)?.split(" ") ?? [],
  );

/** Show the notices, except those that the page shows in its own way. */
export function createNotices(
  answer: Answer,
  words?: object,
): (notices: readonly Notice[]) => void {
  const draw = createPanel(answer, words);
  let [all, drawn]: [readonly Notice[], readonly Notice[]] = [[], []];
  const selectShown = (): Notice[] => {
    const replaced = listReplacedIds();
    return all.filter(({ id }) => !replaced.includes(id));
  };
  const observer = new MutationObserver(() => {
    const shown = selectShown();
    if (shown.length !== drawn.length || shown.some((one, at) => one !== drawn[at]))
      draw((drawn = shown));
  });
  return (given) => {
    all = given;
    if (all.length === 0) observer.disconnect();
    else
      observer.observe(document.body, {
        subtree: true,
        childList: true,
        attributeFilter: [REPLACES],
      });
    draw((drawn = selectShown()));
  };
}

/** Show the panel. It is no dialog, since the lesson must be able to go on. */
function createPanel(answer: Answer, words?: object): (notices: readonly Notice[]) => void {
  const translator = createNoticeTranslator(document.documentElement.lang, words);
  const { language, direction, lookUp } = translator;
  const title = h("span", { role: "status" });
  const list = h("div");
  const summary = h("summary", { "data-later": lookUp("Later") }, title);
  const panel = h("details", { onkeydown: keepFromPage }, summary, list);
  mountPanel(panel, language, direction);
  const seen = new Set<string>();
  const answered = new Set<string>();
  let cards = new Map<string, Card>();
  return (given) => {
    // The first one gives the title, which is all that shows of a difference.
    const notices = [...given.filter(isAudit), ...given.filter((one) => !isAudit(one))];
    const before = cards;
    let [shouldOpen, hasNewAudit] = [false, false];
    cards = new Map();
    for (const notice of notices) {
      const key = `${notice.id} ${notice.choices.length}`;
      const noteAnswer: Answer = (id, choice) => {
        answered.add(key);
        answer(id, choice);
      };
      // A notice that returns after its answer is a new one, as when a choice was undone.
      if (!before.has(key) && answered.delete(key)) seen.delete(key);
      const card = before.get(key) ?? createCard(notice, noteAnswer, translator);
      card.update(notice);
      cards.set(key, card);
      // These come in the middle of a lesson, unless the presenter has just made a choice.
      const canWait = notice.kind === "requests" || (notice.kind === "data" && answered.size === 0);
      shouldOpen ||= !seen.has(key) && !canWait;
      hasNewAudit ||= isAudit(notice) && !before.has(key);
      seen.add(key);
    }
    // A difference names a student, and the page may be on the projector. So only a click shows it.
    const hasAudit = notices.some(isAudit);
    if (hasNewAudit) setAttribute(panel, "open", false);
    else if (shouldOpen && !hasAudit) setAttribute(panel, "open", true);
    setAttribute(panel, "data-urgent", hasAudit);
    const first = lookUp(TITLES[notices[0]?.kind ?? ""] ?? "A notice");
    const more = lookUp(notices.length === 2 ? "and 1 more" : "and {n} more", notices.length - 1);
    setText(title, notices.length > 1 ? `${first} (${more})` : first);
    setAttribute(panel, "hidden", notices.length === 0);
    if (notices.length === 0) setAttribute(panel, "open", false);
    setChildren(
      list,
      Array.from(cards.values(), ({ element }) => element),
    );
  };
}

/** The keys that press a button may also be the page's keys for the next slide. */
function keepFromPage(event: KeyboardEvent): void {
  if (event.key === " " || event.key === "Enter") event.stopPropagation();
}

function createCard(
  { id, kind, command, choices }: Notice,
  answer: Answer,
  { lookUp, translate }: NoticeTranslator,
): Card {
  const text = h("p");
  const rows = choices.map((choice) => {
    const words = (kind === "audit" && AUDIT_WORDS[choice.id]) || KEEP_WORDS;
    return createChoice(choice, words, () => answer(id, choice.id), lookUp);
  });
  const element = h("section", {}, text, ...rows.map(({ row }) => row));
  if (command !== "") {
    element.append(
      h("p", {}, lookUp("To look at it, run this in a terminal on that laptop:")),
      h("code", { dir: "ltr" }, command),
    );
  }
  if (command !== "" || kind === "address" || (kind === "audit" && choices.length === 0)) {
    element.append(button(lookUp("Dismiss"), () => answer(id, "")));
  }
  return {
    element,
    update(notice) {
      showPieces(text, translate(notice));
      rows.forEach(({ label }, at) =>
        showPieces(label, translate(notice.choices[at] ?? { text: "" })),
      );
    },
  };
}

/** Change the element only if its text differs, so that a selection in it stays. */
function showPieces(element: Element, pieces: readonly Piece[]): void {
  const nodes = pieces.map(drawPiece);
  const texts = nodes.map((node) => (typeof node === "string" ? node : node.textContent));
  if (element.textContent === texts.join("")) return;
  element.textContent = "";
  element.append(...nodes);
}

function drawPiece(piece: Piece): string | HTMLElement {
  if (typeof piece === "string") return piece;
  if ("isolated" in piece) return h("bdi", {}, piece.isolated);
  return h("bdi", { lang: piece.language, dir: piece.direction }, ...piece.pieces.map(drawPiece));
}

function createChoice(
  choice: Choice,
  words: ChoiceWords,
  choose: () => void,
  lookUp: LookUp,
): { row: Element; label: Element } {
  const label = h("p", { id: `choice-${choice.id}` });
  const step = h("div");
  const show = (focused: HTMLElement, ...nodes: Node[]): void => {
    setChildren(step, nodes);
    focused.focus();
  };
  // Cancel takes the first button's place, so that a double click decides nothing.
  const ask = button(lookUp(words.ask), () =>
    show(cancel, cancel, h("p", {}, lookUp(words.question)), confirm),
  );
  const cancel = button(lookUp("Cancel"), () => show(ask, ask));
  const confirm = button(lookUp(words.confirm), () => {
    choose();
    show(ask, ask, h("p", {}, lookUp(words.waiting)));
  });
  // Each laptop has a button with these words, so its name includes the laptop's.
  ask.setAttribute("id", `ask-${choice.id}`);
  ask.setAttribute("aria-labelledby", `ask-${choice.id} choice-${choice.id}`);
  confirm.setAttribute("class", "main");
  step.append(ask);
  return { row: h("div", { class: "choice" }, label, step), label };
}

function button(label: string, onclick: () => void): HTMLButtonElement {
  return h("button", { type: "button", onclick }, label);
}

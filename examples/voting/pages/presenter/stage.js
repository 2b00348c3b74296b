// What the class looks at: the current question with its results, or how to join.

import { qrSvg } from "/ftweb/client.js";
import { download } from "/ftweb/files.js";
import { byId, createJoin, h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { heading, image } from "../lib/ballot.js";
import { rich } from "../lib/rich.js";
import { byVotes, isWritten, rows, share } from "../lib/polls.js";
import { createTimer } from "../lib/quiz.js";
import { t, words } from "../lib/words.js";
import { keyed, press, students } from "./ui.js";

/** How many written answers can be read from the back row. The rail lists them all. */
const LISTED = { text: 24, cloud: 60, questions: 8 };

/** @param {VotingConnection} connection @returns {Draw} */
export function createStage(connection) {
  const stage = byId("stage");
  const lobby = createLobby(connection);
  const board = createBoard();
  const fit = createFitter(stage);
  /** The teacher's choice to hide or show results, by poll. @type {Map<string, boolean>} */
  const covers = new Map();
  /** @type {ReturnType<typeof createSlide> & {key: string, present: number} | undefined} */
  let slide;
  byId("kicker").after(createTimer(connection));

  return function draw(state, lesson) {
    const id = state.current ?? "";
    const question = state._questions[id];
    /** @type {Poll | undefined} */
    const poll = state.polls[id] ?? (question && { ...question, status: "ready", shown: false, counts: {}, voters: 0 });
    byId("top").hidden = byId("cover").hidden = !poll;
    lobby.hidden = !!poll;
    board.update(!poll || poll.right ? lesson.scores.leaders : []);
    if (!poll) {
      setChildren(stage, [lobby, board.element]);
      setText(byId("turnout"), t("present", students(connection)));
      return;
    }
    // A server that was reset reuses ids.
    const key = [id, poll.kind, poll.question, poll.options].join();
    if (slide?.key !== key) slide = { key, present: 0, ...createSlide(connection, id, poll) };
    // Students who have voted may lock their phones. They are still in the room.
    slide.present = Math.max(slide.present, students(connection));
    // Bars that grow while people vote would sway them. A quiz hides them until its reveal.
    const byDefault = (poll.status !== "closed" || !!poll.commitment) && !poll.shown && !isWritten(poll);
    const covered = covers.get(id) ?? byDefault;
    slide.update(poll, covered);
    setChildren(stage, [lobby, slide.element, board.element]);
    setText(byId("kicker"), `${lesson._order.indexOf(id) + 1}/${lesson._order.length} · ${t(poll.status === "open" ? poll.kind : poll.status === "closed" ? "ended" : "ready")}`);
    setText(byId("turnout"), turnout(poll, slide.present, covered));
    setText(byId("aloud"), poll.status === "closed" ? `${t("ended")} ${rows(poll).map((row) => `${row.mark} ${row.label}: ${row.votes}`).join("; ")}` : poll.question);
    setText(byId("cover"), t(covered ? "uncover" : "cover"));
    byId("cover").onclick = () => {
      if (covered === byDefault) covers.set(id, !covered);
      else covers.delete(id);
      draw(state, lesson);
    };
    if (poll.kind === "cloud") fit(); // its words grow with their votes
  };
}

/** @param {Poll} poll @param {number} present @param {boolean} covered */
function turnout(poll, present, covered) {
  const text = poll.status === "open" ? t("voted", poll.voters, Math.max(present, poll.voters)) : t("votes", poll.voters);
  if (poll.kind !== "rating" || covered || !poll.voters) return text;
  const sum = rows(poll).reduce((all, row) => all + Number(row.id) * row.votes, 0);
  return `${text} · ${t("average", Math.round((10 * sum) / poll.voters) / 10)}`;
}

/** Keeps the stage's type as large as fits. Returns a function that refits it. @param {HTMLElement} stage */
function createFitter(stage) {
  let frame = 0;
  function search() {
    let [fits, overflows] = [16, stage.clientWidth / 24];
    while (overflows - fits > 1) {
      const size = (fits + overflows) / 2;
      stage.style.setProperty("--fit", `${size}px`);
      if (stage.scrollHeight > stage.clientHeight || stage.scrollWidth > stage.clientWidth) overflows = size;
      else fits = size;
    }
    stage.style.setProperty("--fit", `${fits}px`);
  }
  function fit() {
    cancelAnimationFrame(frame);
    frame = requestAnimationFrame(search);
  }
  new ResizeObserver(fit).observe(stage);
  new MutationObserver((changes) => {
    // A changed number takes no more room.
    if (changes.some((change) => [...change.addedNodes, ...change.removedNodes].some((node) => node instanceof Element))) fit();
  }).observe(stage, { childList: true, subtree: true });
  document.addEventListener("load", fit, true); // maths styles load late
  return fit;
}

/** How to join: large while no question is on the screen, else small in the corner. @param {VotingConnection} connection */
function createLobby(connection) {
  const join = createJoin(t("codeTitle"), words);
  const [code, address, picture] = [h("b"), h("span"), h("span", { class: "qr" })];
  byId("corner").append(address, code, picture);
  byId("corner").onclick = () => join.enlarge();
  let drawn = "";
  connection.onStatus(({ state }) => {
    join.update(connection);
    byId("corner").hidden = state === "no-bridge" || state === "offline";
    if (!connection.joinUrl || drawn === connection.joinUrl) return;
    drawn = connection.joinUrl;
    setText(address, new URL(drawn).host);
    setText(code, connection.joinCode);
    qrSvg(drawn, t("joinPicture")).then((svg) => setChildren(picture, [svg]), () => (drawn = ""));
  });
  return h("div", { class: "lobby" }, h("h1", {}, t("codeTitle")), join.element);
}

function createBoard() {
  const list = h("ol");
  const element = h("aside", { class: "board", "data-testid": "board" }, h("h2", {}, t("board")), list);
  /** @type {(leaders: (Score & {id: string, name: string})[]) => void} */
  const fill = keyed(list, ({ place, name, points }) => ({
    element: h("li", {}, h("span", { class: "mark" }, place), h("span", { dir: "auto" }, name), h("b", {}, points)),
  }));
  return {
    element,
    /** @param {Lesson["scores"]["leaders"]} leaders */
    update(leaders) {
      element.hidden = leaders.length === 0;
      fill(leaders.map((leader) => ({ ...leader, id: JSON.stringify(leader) })));
    },
  };
}

/** @param {VotingConnection} connection @param {string} poll_id @param {Poll} poll */
function createSlide(connection, poll_id, poll) {
  const list = h("ol", { class: isWritten(poll) ? "written" : "bars", "data-many": poll.options.length > 8 });
  /** @param {string} answer */
  const hide = (answer) => connection.send({ type: "moderate", poll_id, answer, show: false });
  const fill = keyed(list, (/** @type {Result} */ row) => createResult(row, isWritten(poll) ? hide : undefined));
  const picture = image(poll);
  const manifest = poll.picture?._manifest;
  if (picture && manifest) {
    // This page's bridge may be gone. The browser or another bridge has a copy.
    const fetchCopy = () => download(manifest).done.then((blob) => (picture.src = URL.createObjectURL(blob)), () => {});
    picture.addEventListener("error", fetchCopy, { once: true });
  }
  return {
    element: h("article", { class: "slide", "data-kind": poll.kind }, heading(poll), h("div", { class: "result" }, picture, list)),
    /** @param {Poll} poll @param {boolean} covered */
    update(poll, covered) {
      let all = rows(poll).slice(0, Object(LISTED)[poll.kind]);
      const most = all[0]?.votes ?? 1;
      if (poll.kind === "ranking" && !covered) all.sort(byVotes);
      // The most frequent words go to the middle.
      if (poll.kind === "cloud") all = [...all.filter((_, at) => at % 2).reverse(), ...all.filter((_, at) => at % 2 === 0)];
      setAttribute(list, "data-covered", covered);
      fill(all.map((row) => ({ ...row, right: poll.right?.includes(row.id), share: isWritten(poll) ? row.votes / most : share(poll, row) })));
    },
  };
}

/**
 * A bar or, with `hide`, a written answer that a click takes off the screen.
 *
 * @typedef {Row & {share: number, right: boolean | undefined}} Result
 * @param {Result} row
 * @param {(answer: string) => unknown} [hide]
 */
function createResult({ id, mark, label }, hide) {
  const votes = h("b", { class: "votes" });
  const percent = h("span", { class: "percent" });
  const element = h("li", { "data-testid": "tally", "data-option-id": id });
  if (hide) element.append(press(h("button", { dir: "auto", title: t("hide") }, label), () => hide(id)), votes);
  else element.append(h("span", { class: "mark" }, mark), h("span", { dir: "auto" }, ...rich(label)), h("span", { class: "track" }), votes, percent);
  return {
    element,
    /** @param {Result} row */
    update(row) {
      setAttribute(element, "data-votes", row.votes);
      setAttribute(element, "data-right", row.right);
      setAttribute(element, "data-wrong", row.right === false);
      element.style.setProperty("--share", String(row.share));
      setText(votes, row.votes);
      setText(percent, `${Math.round(100 * row.share)}%`);
    },
  };
}

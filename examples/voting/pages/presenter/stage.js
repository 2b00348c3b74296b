// What the class looks at: how to join, the current question with its results, or the finale.

import { byId, h, setAttribute, setText } from "/ftweb/kit.js";
import { isAnswered } from "../lib/lists.js";
import { isWritten, rows } from "../lib/polls.js";
import { createTimer } from "../lib/timer.js";
import { t } from "../lib/words.js";
import { standings } from "./layout.js";
import { createLobby } from "./lobby.js";
import { createBoard, createFinale } from "./podium.js";
import { createScreen, startsCovered, unasked } from "./screen.js";
import { attempt, students } from "./ui.js";

/** @param {VotingConnection} connection @returns {Draw} */
export function createStage(connection) {
  const screen = createScreen({ element: byId("stage"), handles: true, connection });
  const [lobby, board, finale] = [createLobby(connection), createBoard(), createFinale()];
  const inbox = h("button", { class: "plain inbox", "data-testid": "class-questions" });
  const keeper = createKeeper(connection);
  byId("kicker").after(createTimer(connection), inbox, keeper.element);
  /** The teacher's choice to hide or show results, by run and poll. @type {Map<string, boolean>} */
  const covers = new Map();
  /** What holds until the lesson moves on. `aside`: the class's questions are shown instead. */
  let moment = { key: "", present: 0, aside: false };

  return function draw(state, lesson) {
    const { run } = state;
    const key = [run.id, state.current, run.finale].join();
    if (moment.key !== key) moment = { key, present: 0, aside: false };
    const kept = run.kept_open === state.current ? undefined : state.polls[run.kept_open ?? ""];
    moment.aside &&= !!kept;
    // Students who have voted may lock their phones. They are still in the room.
    moment.present = Math.max(moment.present, students(connection));
    const id = (moment.aside ? run.kept_open : state.current) ?? "";
    const question = state._questions[id];
    const poll = state.polls[id] ?? (question && unasked(question));
    const covered = !!poll && (covers.get(run.id + id) ?? startsCovered(poll));
    const ending = !poll && !!run.finale;
    const ties = !poll || poll.right ? standings(lesson) : [];

    lobby.update(!poll && !ending, ties.length ? {} : lesson.names._of);
    (ending ? finale : board).update(ties);
    screen.update({ poll, id, covered, beside: [lobby.element, (ending ? finale : board).element] });

    byId("top").hidden = !poll && !kept;
    setAttribute(byId("top"), "data-bare", !poll);
    byId("cover").hidden = !poll || poll.kind === "slide";
    setText(byId("kicker"), poll ? `${lesson._order.indexOf(id) + 1}/${lesson._order.length}${stateOf(poll)}` : "");
    setText(byId("turnout"), poll ? turnout(poll, moment.present, covered) : ending ? "" : t("present", students(connection)));
    setText(byId("aloud"), poll ? aloud(poll, covered) : ending ? t("theEnd") : "");
    setText(byId("cover"), t(covered ? "uncover" : "cover"));
    byId("cover").onclick = () => {
      if (poll && covered === startsCovered(poll)) covers.set(run.id + id, !covered);
      else covers.delete(run.id + id);
      draw(state, lesson);
    };
    keeper.update(poll?.kind === "questions" ? id : null, run.kept_open === id);
    inbox.hidden = !kept;
    if (kept) setText(inbox, moment.aside ? t("backToLesson") : t("openQuestions", rows(kept).filter((row) => !isAnswered(kept, row.label)).length));
    inbox.onclick = () => {
      moment.aside = !moment.aside;
      draw(state, lesson);
    };
  };
}

/** The switch that lets the class go on asking during the whole lesson. @param {VotingConnection} connection */
function createKeeper(connection) {
  const box = h("input", { type: "checkbox", "data-testid": "keep-open" });
  const element = h("label", { class: "switch keeper" }, box, t("keepAsking"));
  return {
    element,
    /** @param {string | null} poll_id @param {boolean} kept */
    update(poll_id, kept) {
      element.hidden = !poll_id;
      box.checked = kept;
      // The box shows what the server has, so the click itself must not change it.
      box.onclick = (event) => {
        event.preventDefault();
        void attempt(box, () => connection.send({ type: "keep_open", poll_id: kept ? null : poll_id }));
      };
    },
  };
}

/** @param {Poll} poll */
const stateOf = ({ kind, status }) => (kind === "slide" ? "" : ` · ${t(status === "open" ? kind : status === "closed" ? "ended" : "ready")}`);

/** What a screen reader is told. @param {Poll} poll @param {boolean} covered */
function aloud(poll, covered) {
  if (poll.status !== "closed" || poll.kind === "slide") return poll.question;
  const results = covered || isWritten(poll) || poll.kind === "ranking" ? [] : rows(poll);
  return `${t("ended")} ${results.map((row) => `${row.mark} ${row.label}: ${row.votes}`).join("; ")}`;
}

/** @param {Poll} poll @param {number} present @param {boolean} covered */
function turnout(poll, present, covered) {
  if (poll.kind === "slide") return "";
  const text = poll.status === "open" ? t("voted", poll.voters, Math.max(present, poll.voters)) : t("votes", poll.voters);
  if (poll.kind !== "rating" || covered || !poll.voters) return text;
  const sum = rows(poll).reduce((all, row) => all + Number(row.id) * row.votes, 0);
  return `${text} · ${t("average", Math.round((10 * sum) / poll.voters) / 10)}`;
}

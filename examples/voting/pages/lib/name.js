// Who the student is, where the class uses names. Nobody has to say so before voting.

import { h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { isCode, newCode } from "./codes.js";
import { textField } from "./inputs.js";
import { explain, t } from "./words.js";

/** @param {VotingConnection} connection */
export function createName(connection) {
  const field = textField(30, { "data-testid": "name", required: true });
  const label = h("span");
  const save = h("button", { class: "plain" }, t("save"));
  const claim = h(
    "button",
    { type: "button", class: "primary", "data-testid": "claim-name", hidden: true },
    t("thatIsMe"),
  );
  const problem = h("p", { class: "problem", role: "alert" });
  const form = h("form", { class: "card" }, h("label", {}, label, field), save, problem, claim);
  const known = h("p", { class: "own-name", "data-testid": "my-name", dir: "auto" });
  const code = h("b", { "data-testid": "my-code", dir: "ltr" });
  // Folded, since neighbours look on.
  const codeFold = h("details", {}, h("summary", {}, t("yourCode")), code, " ", t("codeWhy"));
  const notMe = h("button", { class: "quiet", "data-testid": "not-me" }, t("notMe"));
  const goOn = h("button", { class: "plain", "data-testid": "continue-here" }, t("continueHere"));
  const who = h("div", { class: "who" });
  const news = h("p", { class: "claim", role: "status", "data-testid": "claim-state" });
  const element = h("div");
  let hasList = false;

  /** @param {unknown} [error] */
  function complain(error) {
    const isTaken = /** @type {{code?: string} | undefined} */ (error)?.code === "name_taken";
    setText(
      form.isConnected || !error ? problem : news,
      !error ? "" : isTaken && hasList ? t("takenOnList") : explain(error),
    );
    claim.hidden = !isTaken;
  }

  /** @param {HTMLElement} button @param {object} message */
  async function send(button, message) {
    if (button.hasAttribute("aria-busy")) return;
    setAttribute(button, "aria-busy", "true");
    try {
      const reply = await connection.send({ ...message, run: connection.state?.run.id });
      complain(
        /** @type {{accepted?: boolean} | null} */ (reply)?.accepted === false && {
          code: "wrongCode",
        },
      );
    } catch (error) {
      complain(error);
    }
    setAttribute(button, "aria-busy", null);
  }

  function submit() {
    const name = field.value;
    void send(
      save,
      hasList && isCode(name)
        ? { type: "enter_code", code: name }
        : { type: "set_name", name, code: newCode() },
    );
  }

  form.onsubmit = (event) => {
    event.preventDefault();
    submit();
  };
  claim.onclick = () => send(claim, { type: "claim_name", name: field.value });
  notMe.onclick = () => send(notMe, { type: "not_me" });
  goOn.onclick = () => send(goOn, { type: "attend", take_over: true });
  field.oninput = () => complain();

  /** @type {Record<string, string | null | undefined>} */
  let before = {};
  /** The name of the lesson before, which is still in the field. */
  let carried = "";
  connection.onState(({ lessons, lesson: id, polls, current, settings, run }) => {
    const { names, quiz } = lessons[id] ?? {};
    const [name, claimed] = [names?.mine, names?.claims?.mine];
    const card = name === "" ? undefined : names?.cards?.mine;
    const isNewRun = before.run !== run.id;
    const hasAnswered = Object.values(polls).some((poll) => poll.named && poll.mine);
    hasList = !!names?.cards;
    if (isNewRun) complain();
    if (name) field.value = carried = name;
    else if (before.name && !isNewRun) field.value = carried = "";
    else if (card && (isNewRun || before.card !== card.id)) void send(goOn, { type: "attend" });
    else if (hasAnswered && carried && field.value === carried) {
      // Not before the first vote: a phone that was left on must not join the next class.
      carried = "";
      submit();
    }

    if (claimed) setText(news, t("claimWaits", claimed));
    else if (before.claimed && !isNewRun)
      setText(
        news,
        names?.mine === before.claimed ? t("claimAllowed") : name ? "" : t("claimRefused"),
      );
    else if (isNewRun || before.current !== current || (name && form.isConnected))
      setText(news, "");
    before = { run: run.id, current, claimed, name, card: card?.id };

    setText(label, t(hasList ? "nameOrCode" : "yourName"));
    setText(known, name ?? "");
    setText(code, card?.code ?? "");
    codeFold.hidden = !name || !card?.code;
    notMe.hidden = !card?.canDisown;
    setChildren(who, [name ? known : goOn, notMe, codeFold]);
    const wanted = polls[current ?? ""]?.named ?? (settings.names || quiz || hasList);
    setChildren(element, wanted ? [name || card ? who : form, news] : [news]);
  });
  return element;
}

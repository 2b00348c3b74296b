// Asks a nameless phone for a name or a personal code, and helps on if that is not enough.

import { h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { isCode } from "./codes.js";
import { NAME_CHARS } from "./generated.js";
import { textField } from "./inputs.js";
import { runBusy } from "./name-badge.js";
import { explain, t } from "./words.js";

/** Keeps a name's writing direction out of the sentence around it. @param {string} name */
const isolate = (name) => `\u2068${name}\u2069`;

/** @param {unknown} error @param {string} code */
const hasCode = (error, code) => /** @type {{code?: string}} */ (error).code === code;

/** @param {string} handle @param {string} text @param {() => Promise<unknown>} work */
function button(handle, text, work, style = "plain") {
  const element = h("button", { type: "button", class: style, "data-testid": handle }, text);
  element.addEventListener("click", () => runBusy(element, work));
  return element;
}

export class NameForm {
  /** The name of the lesson before. It is sent with the first named answer, unless it is changed. */
  carried;
  #send;
  /** @type {Names | undefined} */
  #names;
  #hasAnswered = false;
  /** Where codes are required: the student has none, and tells the teacher a name instead. */
  #lacksCode = false;
  /** The server's offers are about what is in the field. */
  #isOffered = false;
  #drawnOffer = "";
  /** What the last complaint lets the student do next. @type {HTMLElement[]} */
  #ways = [];

  // The browser must not suggest this name or code to the next student.
  #field = textField(NAME_CHARS, { "data-testid": "name", required: true, autocomplete: "off" });
  #label = h("span", { "aria-live": "polite" });
  #save = h("button", { class: "plain" });
  #problem = h("p", { class: "problem", role: "alert" });
  #offers = h("div", { class: "offers", role: "group", "aria-label": t("whoAreYou") });
  #row = h("label", {}, this.#label, this.#field);
  #claim = button("claim-name", t("thatIsMe"), () => this.#askTeacher(), "primary");
  #asName = button("not-a-code", t("isMyName"), () => this.#setName(true));
  #switch = button("no-code", "", async () => this.#switchField(), "quiet");
  element = h("form", { class: "card" });

  /** @param {(message: object) => Promise<unknown>} send */
  constructor(send, carried = "") {
    this.#send = send;
    this.#field.value = this.carried = carried;
    this.#field.spellcheck = false;
    this.#field.addEventListener("input", () => this.#complain(""));
    this.element.addEventListener("submit", (event) => {
      event.preventDefault();
      runBusy(this.#save, () => this.#submit());
    });
  }

  /** @param {Names | undefined} names @param {boolean} hasAnswered Whether by name. */
  update(names, hasAnswered) {
    [this.#names, this.#hasAnswered] = [names, hasAnswered];
    if (this.#field.value !== this.carried) this.carried = "";
    // With a list, the name would take a listed student's place, whoever holds the tablet today.
    if (this.carried && names?.cards) this.#field.value = this.carried = "";
    // Not before the first vote: a phone that was left on must not join the next class.
    if (this.carried && hasAnswered) {
      this.carried = "";
      runBusy(this.#save, () => this.#submit());
    }
    this.#draw();
  }

  #draw() {
    const { cards, codes_required: needsCode, offers } = this.#names ?? {};
    const offer = this.#isOffered ? offers?.mine : undefined;
    const asksTeacher = needsCode && this.#lacksCode;
    const wanted = needsCode ? "codeOnly" : cards ? "nameOrCode" : "yourName";
    this.#drawLabel(t(asksTeacher ? "nameForTeacher" : wanted));
    setText(this.#save, t(asksTeacher ? "send" : "save"));
    setText(this.#switch, t(asksTeacher ? "haveCode" : "haveNoCode"));
    if (offer) this.#drawOffer(offer);
    setChildren(this.element, [
      this.#row,
      this.#save,
      this.#problem,
      ...this.#ways,
      ...(offer ? [this.#offers] : []),
      ...(needsCode ? [this.#switch] : []),
    ]);
  }

  /**
   * Labels the field, or warns in the label's place. A line of its own would push another option
   * under the finger that has just voted.
   * @param {string} text
   */
  #drawLabel(text) {
    const warns = this.#hasAnswered && !this.#names?.claims?.mine;
    setText(this.#label, warns ? t("nobodys") : text);
    setAttribute(this.#label, "class", warns && "problem");
    setAttribute(this.#label, "data-testid", warns && "no-name");
    setAttribute(this.#field, "placeholder", warns && text);
    setAttribute(this.#field, "aria-label", warns && text);
  }

  /** @param {{typed: string, names: string[]}} offer */
  #drawOffer(offer) {
    if (this.#drawnOffer === JSON.stringify(offer)) return;
    this.#drawnOffer = JSON.stringify(offer);
    /** @param {string} name */
    const choose = (name) => () => {
      this.#field.value = name;
      return this.#setName(false);
    };
    this.#offers.replaceChildren(
      ...offer.names.map((name) =>
        button("offered-name", t("areYou", isolate(name)), choose(name), "primary"),
      ),
      button("typed-name", t("noIAm", isolate(offer.typed)), choose(offer.typed)),
    );
  }

  /** @param {string} text @param {HTMLElement[]} ways */
  #complain(text, ...ways) {
    setText(this.#problem, text);
    [this.#ways, this.#isOffered] = [ways, false];
    this.#draw();
  }

  #switchField() {
    this.#lacksCode = !this.#lacksCode;
    // A name that was typed in place of the code is the one to tell the teacher.
    if (!this.#lacksCode || isCode(this.#field.value)) this.#field.value = "";
    this.#complain("");
    this.#field.focus();
  }

  async #submit() {
    const { cards, codes_required: needsCode } = this.#names ?? {};
    if (needsCode && this.#lacksCode) return this.#askTeacher();
    if (cards && isCode(this.#field.value)) return this.#enterCode();
    // A device has few guesses, so none is spent on what cannot be a code.
    return needsCode ? this.#complain(t("code_required")) : this.#setName(true);
  }

  /** @param {boolean} ask Whether to be offered the listed names that are like this one. */
  async #setName(ask) {
    try {
      await this.#send({ type: "set_name", name: this.#field.value, ask });
      this.#complain("");
      this.#isOffered = ask;
      this.#draw();
    } catch (error) {
      if (!hasCode(error, "name_taken")) this.#complain(explain(error));
      else this.#complain(this.#names?.cards ? t("takenOnList") : explain(error), this.#claim);
    }
  }

  async #enterCode() {
    // Some names look like codes. Only the student knows, since a mistyped code does too.
    const needsCode = this.#names?.codes_required;
    const ways = needsCode ? [] : [this.#asName];
    try {
      const reply = await this.#send({ type: "enter_code", code: this.#field.value });
      if (!(/** @type {{accepted: boolean}} */ (reply).accepted))
        return this.#complain(t("wrongCode"), ...ways);
      this.#field.value = "";
      this.#complain("");
    } catch (error) {
      if (needsCode && hasCode(error, "too_many_guesses")) this.#switchField();
      const isAway = hasCode(error, "needs_presenter");
      this.#complain(isAway ? t("codeNeedsTeacher") : explain(error), ...ways);
    }
  }

  async #askTeacher() {
    try {
      await this.#send({ type: "claim_name", name: this.#field.value });
      this.#complain("");
    } catch (error) {
      const isUnknown = this.#lacksCode && hasCode(error, "bad_name");
      this.#complain(isUnknown ? t("nameUnknown") : explain(error));
    }
  }
}

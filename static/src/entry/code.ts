/** Asks for the join code when a page has no token. A shadow root isolates its styles. */

const OFFLINE = "The laptop does not answer. Are you on the same Wi-Fi?";

/** An app's own words for the dialog. */
export type CodeWords = Partial<
  Record<`code${"Title" | "How" | "Label" | "Join" | "Wrong" | "Offline"}`, string>
>;

let asking: HTMLElement | undefined;

/** Ask until the code is right, then reload the page with the join token. */
export function askForCode(own: CodeWords = {}): void {
  if (asking !== undefined) return;
  asking = document.createElement("div");
  const root = asking.attachShadow({ mode: "open" });
  // Use a link: the page's CSP forbids inline styles, and old Safari cannot construct sheets.
  const { href } = new URL("code.css", import.meta.url);
  root.append(made("link", { rel: "stylesheet", href }));

  const title = made("h1", {
    textContent: own.codeTitle ?? `Join ${document.title || "this class"}`,
  });
  const how = made("p", {
    textContent: own.codeHow ?? "Scan the QR code on the board, or type the join code.",
  });
  const field = made("input", { type: "text", maxLength: 16, required: true, autocomplete: "off" });
  field.setAttribute("data-testid", "join-code");
  field.setAttribute("autocapitalize", "characters");
  field.spellcheck = false;
  const label = made("label", { textContent: own.codeLabel ?? "Join code" });
  label.append(field);
  const wrong = made("p", { id: "wrong" });
  wrong.setAttribute("role", "alert");
  field.setAttribute("aria-describedby", wrong.id);
  const join = made("button", { textContent: own.codeJoin ?? "Join" });
  const form = made("form", {});
  form.append(title, how, label, wrong, join);
  const dialog = made("dialog", {});
  dialog.setAttribute("aria-label", title.textContent ?? "");
  dialog.append(form);
  root.append(dialog);
  document.body.append(asking);
  if ("showModal" in dialog) {
    dialog.addEventListener("close", () => dialog.showModal()); // there is nothing to go back to
    dialog.showModal();
  }

  const submit = async (): Promise<void> => {
    join.disabled = true;
    const answer = await exchange(field.value);
    join.disabled = false;
    if (answer.token === undefined) {
      const translated = answer.status === 403 ? own.codeWrong : undefined;
      wrong.textContent = translated ?? answer.message ?? own.codeOffline ?? OFFLINE;
      field.setAttribute("aria-invalid", "true");
      field.select();
    } else {
      location.hash = `join=${answer.token}`;
      location.reload();
    }
  };
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    void submit();
  });
}

interface Answer {
  readonly token?: string;
  readonly message?: string;
  readonly status?: number;
}

async function exchange(code: string): Promise<Answer> {
  try {
    const response = await fetch("/ftweb/join", { method: "POST", body: code });
    const answer = (await response.json()) as unknown;
    if (typeof answer !== "object" || answer === null) return {};
    const { token, message } = answer as Record<string, unknown>;
    if (typeof token === "string") return { token };
    return typeof message === "string" ? { message, status: response.status } : {};
  } catch {
    return {};
  }
}

function made<Name extends keyof HTMLElementTagNameMap>(
  name: Name,
  properties: Partial<HTMLElementTagNameMap[Name]>,
): HTMLElementTagNameMap[Name] {
  return Object.assign(document.createElement(name), properties);
}

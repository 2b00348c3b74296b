import { errorInWords, guardClicks } from "ftweb/kit";
import type { ComponentChildren, TargetedSubmitEvent } from "preact";
import { useState } from "preact/hooks";

guardClicks(); // a reply can be faster than the second click of a double click

interface Props {
  /** What the button says. */
  label: string;
  /** Sends the form's data to the server. */
  act: (data: FormData) => Promise<unknown>;
  children?: ComponentChildren;
}

/** A form that ignores further presses until the server has answered, and shows errors. */
export function Ask({ label, act, children }: Props) {
  const [busy, setBusy] = useState(false);
  const [problem, setProblem] = useState("");

  async function submit(event: TargetedSubmitEvent<HTMLFormElement>) {
    event.preventDefault();
    if (busy) return;
    setBusy(true);
    setProblem("");
    try {
      await act(new FormData(event.currentTarget));
    } catch (error) {
      setProblem(errorInWords(error));
    } finally {
      setBusy(false);
    }
  }

  return (
    <form class="stack" onSubmit={submit}>
      {children}
      <button class="primary" aria-busy={busy}>
        {label}
      </button>
      <p class="problem" role="alert">
        {problem}
      </p>
    </form>
  );
}

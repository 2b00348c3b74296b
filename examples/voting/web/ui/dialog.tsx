// Modal dialogs that ask the teacher something, and resolve to the answer.

import { signal } from "@preact/signals";
import type { ComponentChildren, VNode } from "preact";
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { useAttempt } from "./controls";

interface DialogRequest {
  content: ComponentChildren;
  yes: string | undefined;
  work: ((form: FormData) => unknown) | undefined;
  resolve: (agreed: boolean) => void;
}

const openDialogs = signal<DialogRequest[]>([]);

/**
 * Shows a dialog. Resolves to whether the button named `yes` was pressed. If `work` then fails, the
 * dialog stays open with the error, so nothing that was typed is lost.
 */
export function showDialog(
  content: ComponentChildren,
  yes?: string,
  work?: DialogRequest["work"],
): Promise<boolean> {
  return new Promise(
    (resolve) => (openDialogs.value = [...openDialogs.value, { content, yes, work, resolve }]),
  );
}

export const Dialogs = (): VNode => (
  <>
    {openDialogs.value.map((asked) => (
      <Dialog key={asked} asked={asked} />
    ))}
  </>
);

function Dialog({ asked }: { asked: DialogRequest }): VNode {
  const [element, id] = [useRef<HTMLDialogElement>(null), useId()];
  const [problem, setProblem] = useState("");
  const { busy, attempt } = useAttempt(setProblem);
  useLayoutEffect(() => element.current?.showModal(), []);

  function handleClose(): void {
    openDialogs.value = openDialogs.value.filter((other) => other !== asked);
    asked.resolve(element.current?.returnValue === "yes");
  }

  function submit(event: Event): void {
    event.preventDefault();
    attempt(async () => {
      await asked.work?.(new FormData(event.target as HTMLFormElement));
      element.current?.close("yes");
    });
  }

  return (
    <dialog class="panel" aria-labelledby={id} ref={element} onClose={handleClose}>
      <form onSubmit={submit}>
        <div id={id} class="dialog-text">
          {asked.content}
        </div>
        <p class="problem" role="alert">
          {problem}
        </p>
        <div class="row">
          <button type="button" class="plain" onClick={() => element.current?.close()}>
            {t(asked.yes ? "cancel" : "close")}
          </button>
          {asked.yes && (
            <button class="primary" data-testid="confirm-delete" {...busy}>
              {asked.yes}
            </button>
          )}
        </div>
      </form>
    </dialog>
  );
}

// Controls whose action takes a while. Until it ends, even while offline, they look busy and ignore
// presses.

import { useSignal } from "@preact/signals";
import { createContext } from "preact";
import type { ButtonHTMLAttributes, ComponentChildren, InputHTMLAttributes, VNode } from "preact";
import { useContext, useRef, useState } from "preact/hooks";
import { explain } from "/lib/words.js";
import { showNotice } from "./notice";

interface Attempt {
  busy: { "aria-busy"?: true; "aria-disabled"?: true };
  attempt: (work: () => unknown) => void;
}

const NearbyProblem = createContext<((text: string) => void) | undefined>(undefined);

/** Shows the errors of its controls below them. A notice would take the place of a report. */
export function Problems({ children }: { children: ComponentChildren }): VNode {
  const [problem, setProblem] = useState("");
  return (
    <NearbyProblem.Provider value={setProblem}>
      {children}
      {problem && (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
    </NearbyProblem.Provider>
  );
}

/**
 * Returns a function that runs an action and shows its error, and the attributes of a busy control.
 */
export function useAttempt(complain?: (text: string) => void): Attempt {
  const nearby = useContext(NearbyProblem);
  const working = useSignal(false);
  async function run(work: () => unknown): Promise<void> {
    if (working.peek()) return;
    working.value = true;
    nearby?.("");
    try {
      await work();
    } catch (error) {
      (complain ?? nearby ?? showNotice)(explain(error));
    } finally {
      working.value = false;
    }
  }
  return {
    busy: working.value ? { "aria-busy": true, "aria-disabled": true } : {},
    attempt: (work) => void run(work),
  };
}

type ButtonProps = Omit<ButtonHTMLAttributes, "role"> & {
  onPress: (event: MouseEvent) => unknown;
  /** The name of its row in a list. It tells the button from those with the same text. */
  row?: string | undefined;
};

export function Button({ onPress, row, ...rest }: ButtonProps): VNode {
  const { busy, attempt } = useAttempt();
  return (
    <button
      type="button"
      class="plain"
      aria-label={row && typeof rest.children === "string" ? `${rest.children}: ${row}` : undefined}
      {...rest}
      {...busy}
      onClick={(event) => attempt(() => onPress(event))}
    />
  );
}

interface SwitchProps {
  disabled?: boolean;
  on: boolean;
  onSwitch: (on: boolean) => unknown;
  name?: string;
  children: ComponentChildren;
}

/** A checkbox that shows what the server has, so the click itself does not change it. */
export function Switch({ on, onSwitch, children, ...rest }: SwitchProps): VNode {
  const { busy, attempt } = useAttempt();
  const latest = useRef(on);
  latest.current = on;
  function click(event: MouseEvent): void {
    const box = event.currentTarget as HTMLInputElement;
    event.preventDefault();
    attempt(() => onSwitch(!on));
    // The browser undoes the click after this handler, and with it a change that took no time.
    setTimeout(() => (box.checked = latest.current));
  }
  return (
    <label class="switch">
      <input type="checkbox" checked={on} {...rest} {...busy} onClick={click} />
      {children}
    </label>
  );
}

type RadioProps = Omit<InputHTMLAttributes, "role" | "type"> & {
  label: string | undefined;
  /** What the choice leads to. */
  why?: string | undefined;
};

export const Radio = ({ label, why, ...rest }: RadioProps): VNode => (
  <label>
    <input type="radio" {...rest} />
    <span>
      {label}
      {why && <small class="soft">{why}</small>}
    </span>
  </label>
);

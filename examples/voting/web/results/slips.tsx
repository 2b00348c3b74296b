// Prints a class's personal codes as slips to cut out, one for each student.

import { render } from "preact";
import type { VNode } from "preact";
import { t } from "/lib/words.js";

export interface Slip {
  name: string;
  code: string;
}

const Slips = ({ className, slips }: { className: string; slips: Slip[] }): VNode => (
  <>
    {slips.map(({ name, code }) => (
      <section data-testid="slip">
        <p>
          <bdi>{className}</bdi>
        </p>
        <h2>
          <bdi>{name}</bdi>
        </h2>
        <code dir="ltr">{code}</code>
        <p>{t("slipHow")}</p>
      </section>
    ))}
  </>
);

/** Opens the browser's print dialog. The slips are on paper only, since the projector may be on. */
export function printSlips(className: string, slips: Slip[]): void {
  document.querySelector(".slips")?.remove();
  const sheet = document.body.appendChild(document.createElement("div"));
  sheet.className = "slips";
  render(<Slips className={className} slips={slips} />, sheet);
  document.documentElement.classList.add("prints-slips");
  const listening = new AbortController();
  const tidy = (): void => {
    listening.abort();
    sheet.remove();
    document.documentElement.classList.remove("prints-slips");
  };
  // Not at `afterprint`: a dialog that stays open may lay the page out again for other paper.
  for (const type of ["pointerdown", "keydown"])
    addEventListener(type, tidy, { capture: true, signal: listening.signal });
  print();
}

// Keeps rarely used buttons out of sight. Tab and the browser's search still reach them.

import type { ComponentChildren, VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";

interface MoreProps {
  /** The buttons that always show. */
  first?: ComponentChildren;
  children: ComponentChildren;
  /** The name of the list's row, or of whatever else the buttons act on. */
  row: string;
}

/** Draws a line of buttons, and a further line once the teacher asks for more or uses it. */
export function MoreButtons({ first, children, row }: MoreProps): VNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <div class="more-buttons small" role="group" aria-label={row} data-open={isOpen || undefined}>
      <div class="row">
        {first}
        <button
          type="button"
          class="quiet"
          data-testid="more-buttons"
          aria-expanded={isOpen}
          aria-label={`${t("moreButtons")}: ${row}`}
          onClick={() => setOpen(!isOpen)}
        >
          {t("moreButtons")}
        </button>
      </div>
      {/* Not before a click has ended, or the button would move between its press and release. */}
      <div
        class="row"
        onClick={() => setOpen(true)}
        onKeyUp={({ key }) => key === "Tab" && setOpen(true)}
      >
        {children}
      </div>
    </div>
  );
}

// Lays the four places side by side in a strip, with one in view. So a draft or a scroll position
// is kept, and a script reaches any handle by scrolling to it, whichever place the page is in.

import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { t } from "/lib/words.js";
import { Edit } from "./edit/edit";
import { AddControls } from "./merge/add-controls";
import { SaveTermButton } from "./merge/save-term";
import { goTo, place, PLACES, stageOnly } from "./model/place";
import { scrollToCurrentPlace, watchStrip } from "./place-scrolling";
import { Present } from "./present/present";
import { Results } from "./results/results";
import { Start } from "./start/start";

const CONTENT = {
  start: <Start />,
  edit: <Edit />,
  present: <Present />,
  results: <Results adding={<AddControls />} saving={<SaveTermButton />} />,
};

export function Places(): VNode {
  const strip = useRef<HTMLElement>(null);
  useLayoutEffect(() => watchStrip(strip.current as HTMLElement), []);
  useLayoutEffect(() => {
    // The browser's Back must not take the stage off the projector.
    if (stageOnly.value) goTo("present");
    scrollToCurrentPlace(strip.current as HTMLElement);
  }, [place.value, stageOnly.value]);

  return (
    <main id="main" class="places" ref={strip}>
      {PLACES.map((one) => (
        <section
          id={one}
          tabIndex={-1}
          aria-label={t(`place_${one}`)}
          data-current={place.value === one || undefined}
          hidden={stageOnly.value && one !== "present"}
        >
          {CONTENT[one]}
        </section>
      ))}
    </main>
  );
}

// A small window with the live poll, the join code and Next, for use over another program's slides.
// Document Picture-in-Picture keeps it on top. Other browsers get a pop-up.

import { render } from "preact";
import type { VNode } from "preact";
import { guardClicks } from "/ftweb/kit.js";
import { t } from "/lib/words.js";
import { stepError } from "../model/actions";
import { inFinale, shownPoll } from "../model/scene";
import { status } from "../model/server";
import { JoinAddress, canJoin, LargeJoinAddress } from "./address";
import { watchClicker } from "./clicker";
import { CoverButton, StepButton } from "./controls";
import { Timer, Turnout } from "./progress";
import { Projection } from "./slide";
import { StageContent } from "./stage";

const SIZE = { width: 480, height: 440 };

interface PictureInPictureWindow {
  documentPictureInPicture?: { requestWindow(size: typeof SIZE): Promise<Window> };
}

let smallWindow: Window | null = null;

export async function openSmallWindow(): Promise<void> {
  if (smallWindow && !smallWindow.closed) return smallWindow.focus();
  const onTop = await (window as PictureInPictureWindow).documentPictureInPicture
    ?.requestWindow(SIZE)
    .catch(() => undefined);
  smallWindow = onTop ?? open("", "", `popup,width=${SIZE.width},height=${SIZE.height}`);
  if (!smallWindow) throw new Error(t("popupBlocked"));
  setUpWindow(smallWindow);
}

function setUpWindow(view: Window): void {
  const page = view.document;
  Object.assign(page.documentElement, { lang: document.documentElement.lang, dir: document.dir });
  page.title = document.title;
  shareStyles(view);
  guardClicks(page);
  watchClicker(page);
  render(<SmallWindow />, page.body);
  view.addEventListener("pagehide", () => render(null, page.body));
  addEventListener("pagehide", () => view.close());
}

/**
 * Copies this page's style sheets into a window, also later ones. Those of maths and code are added
 * when they are first needed.
 */
function shareStyles(view: Window): void {
  const shared = new Set<string>();
  function share(): void {
    for (const { rel, href } of document.querySelectorAll("link")) {
      if (rel !== "stylesheet" || shared.has(href)) continue;
      view.document.head.append(Object.assign(document.createElement("link"), { rel, href }));
      shared.add(href);
    }
  }
  const links = new MutationObserver(share);
  links.observe(document.head, { childList: true });
  view.addEventListener("pagehide", () => links.disconnect());
  share();
}

function SmallWindow(): VNode {
  const begun = !!shownPoll.value || inFinale.value;
  const fine = ["connected", "provisional"].includes(status.value.state);
  return (
    <main class="floating">
      {begun && (
        <div class="top">
          <Timer />
          <p class="corner" dir="ltr" hidden={!canJoin.value}>
            <JoinAddress />
          </p>
        </div>
      )}
      <Projection>{begun ? <StageContent /> : <LargeJoinAddress />}</Projection>
      <div class="row">
        <CoverButton />
        <StepButton step="skip" look="quiet" />
        <StepButton step="again" look="quiet" />
      </div>
      {/* The kit has put the status into words there. */}
      <p class="problem" role="status">
        {fine ? stepError.value : document.getElementById("status")?.textContent}
      </p>
      <div class="row">
        <Turnout />
        <StepButton step="previous" />
        <StepButton step="next" look="primary" />
      </div>
    </main>
  );
}

// The kit's panel with the QR code and the door. The page has one, since it has the handles and
// gives advice when no phone gets through. So show `JoinPanel` in one place at a time.

import type { VNode } from "preact";
import { createJoin } from "/ftweb/kit.js";
import { t, words } from "/lib/words.js";
import { connection } from "../model/server";

let panel: ReturnType<typeof createJoin> | undefined;

function getPanel(): NonNullable<typeof panel> {
  if (panel) return panel;
  panel = createJoin(t("codeTitle"), words);
  connection.onStatus(() => panel?.update(connection));
  return panel;
}

const attachPanel = (parent: HTMLElement | null): void => parent?.append(getPanel().element);

export const JoinPanel = (): VNode => <div ref={attachPanel} />;

export const enlargeJoin = (): void => getPanel().enlarge();

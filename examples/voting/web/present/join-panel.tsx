// The kit's panel with the QR code and the door. The page has one, since it has the handles and
// gives advice when no phone gets through. So show `JoinPanel` in one place at a time.

import type { VNode } from "preact";
import { createJoin } from "/ftweb/kit.js";
import { t, words } from "/lib/words.js";
import { connection } from "../model/server";

let made: ReturnType<typeof createJoin> | undefined;

function join(): NonNullable<typeof made> {
  if (made) return made;
  made = createJoin(t("codeTitle"), words);
  connection.onStatus(() => made?.update(connection));
  return made;
}

const adopt = (parent: HTMLElement | null): void => parent?.append(join().element);

export const JoinPanel = (): VNode => <div ref={adopt} />;

export const enlargeJoin = (): void => join().enlarge();

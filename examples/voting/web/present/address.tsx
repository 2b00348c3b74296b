// Shows the join address, its QR code and the join code. join-panel.tsx has the full panel.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { qrSvg } from "/ftweb/client.js";
import { t } from "/lib/words.js";
import { connection, status } from "../model/server";

export const canJoin = computed(
  () => !["no-bridge", "offline"].includes(status.value.state) && connection.joinUrl !== "",
);

export function JoinAddress(): VNode {
  const [picture, drawn] = [useRef<HTMLSpanElement>(null), useRef("")];
  const { joinUrl, joinCode } = connection;
  useLayoutEffect(() => {
    if (!joinUrl || drawn.current === joinUrl) return;
    drawn.current = joinUrl;
    qrSvg(joinUrl, t("joinPicture")).then(
      (svg) => drawn.current === joinUrl && picture.current?.replaceChildren(svg),
      () => (drawn.current = ""), // the next status tries again
    );
  });
  return (
    <>
      <span class="qr" ref={picture} />
      <span>{joinUrl && new URL(joinUrl).host}</span>
      <b>
        {status.value.locked && "🔒 "}
        {joinCode}
      </b>
    </>
  );
}

export const LargeJoinAddress = (): VNode =>
  canJoin.value ? (
    <p class="poster" dir="ltr">
      <JoinAddress />
    </p>
  ) : (
    <p class="held">{t("lobbyClosed")}</p>
  );

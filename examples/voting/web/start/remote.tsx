// The button that makes a phone the remote, and the line that suggests it.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { qrSvg } from "/ftweb/client.js";
import { t } from "/lib/words.js";
import { wouldRemoteHelp } from "../model/failover-hint";
import { buildPlaceUrl } from "../model/place";
import { connection, status } from "../model/server";
import { Button } from "../ui/controls";
import { showDialog } from "../ui/dialog";

const isSuggested = computed(() => wouldRemoteHelp(status.value));

async function offerRemote(): Promise<void> {
  if (!(await showDialog(t("remoteWarning"), t("show")))) return;
  const url = buildPlaceUrl("present", connection.presenterUrl);
  const picture = await qrSvg(url, t("remote"));
  await showDialog(
    <a class="qr" href={url} data-testid="remote-link" ref={(link) => link?.append(picture)} />,
  );
}

/** The line comes last, so that the button stays in its place when the line goes. */
export const Remote = (): VNode => (
  <div class="remote-offer">
    <Button id="remote" data-testid="remote" onPress={offerRemote}>
      {t("remote")}
    </Button>
    {isSuggested.value && (
      <p class="small" data-testid="remote-hint">
        {t("remoteHint")}
      </p>
    )}
  </div>
);

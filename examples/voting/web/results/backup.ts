// Downloads a backup from the bridge that served this page. docs/internals/protocol.md describes the
// exchange.

import { sha256 } from "/ftweb/client.js";
import { save } from "/ftweb/files.js";
import { t } from "/lib/words.js";
import { connection } from "../model/server";

export async function saveBackup(): Promise<void> {
  const token = new URLSearchParams(new URL(connection.presenterUrl).hash.slice(1)).get(
    "presenter",
  );
  const { nonce } = (await (await requestBackup("GET", {})).json()) as { nonce: string };
  const answer = await requestBackup("POST", {
    nonce,
    proof: await sha256(`ftweb backup ${nonce} ${token}`),
  });
  const missing = answer.headers.get("ftweb-missing");
  save(
    await answer.blob(),
    `ftweb backup ${new Date().toLocaleDateString("sv")}${missing ? " incomplete" : ""}.zip`,
  );
  if (missing) throw new Error(t("backupLacks", decodeURIComponent(missing)));
}

async function requestBackup(method: string, query: Record<string, string>): Promise<Response> {
  const answer = await fetch(`/ftweb/backup?${new URLSearchParams(query)}`, { method }).catch(
    () => undefined,
  );
  if (answer?.ok) return answer;
  throw new Error(
    answer?.status === 507 ? ((await answer.json()) as Error).message : t("backupHere"),
  );
}

// The buttons for quick polls, in which the teacher asks aloud and types nothing.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { confirmClass } from "../handover/handover";
import { goTo } from "../model/place";
import { createTag, sendInRun } from "../model/server";
import { leavePaced } from "../paced/running";
import { Button } from "../ui/controls";
import { useHandle } from "./handles";

async function startQuickPoll(poll: object): Promise<void> {
  if (!(await confirmClass()) || !(await leavePaced())) return;
  goTo("present");
  await sendInRun("quick_poll", { tag: createTag(), question: t("quick"), ...poll });
}

export function QuickPolls(): VNode {
  const handle = useHandle();
  const polls = [
    { name: `${t("yes")} / ${t("no")}`, kind: "single", options: [t("yes"), t("no")] },
    { name: "A–D", kind: "single", options: ["A", "B", "C", "D"] },
    { name: "1–5", kind: "rating" },
  ];
  return (
    <div class="row quick" role="group" aria-label={t("quick")}>
      {polls.map(({ name, ...poll }) => (
        <Button data-testid={handle("quick")} onPress={() => startQuickPoll(poll)}>
          {name}
        </Button>
      ))}
    </div>
  );
}

// Shows how to join, while no question is on the screen. Names arrive below it.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { removeName } from "../handover/attendee-rows";
import { stageOnly } from "../model/place";
import { students } from "../model/scene";
import { Button } from "../ui/controls";
import { LargeJoinAddress } from "./address";
import { useFit } from "./fit";
import { IsStage } from "./handles";
import { JoinPanel } from "./join-panel";
import { useOptionStyle } from "./option-style";
import { usePages } from "./pager";
import { leaders } from "./podium";

/**
 * Shows the invitation. It stays mounted while hidden, since scripts read the join panel's handles
 * at any time.
 */
export const Lobby = ({ hidden }: { hidden: boolean }): VNode => (
  <div class="lobby" hidden={hidden}>
    <div class="invitation">
      <h1>{t("codeTitle")}</h1>
      {stageOnly.value ? <JoinPanel /> : <LargeJoinAddress />}
    </div>
    {!hidden && leaders.value.length === 0 && (
      <IsStage.Provider value={false}>
        <Arrivals />
      </IsStage.Provider>
    )}
  </div>
);

/** Lists who has come. The newest name is first, so that everybody sees their own arrive. */
function Arrivals(): VNode {
  const all = students.value;
  const shown = all.flatMap(({ name, devices, approved }, number) =>
    approved ? [{ label: name, devices, number }] : [],
  );
  shown.reverse();
  const [page, pager] = usePages(shown, 30, 400);
  const held = all.length - shown.length;
  return (
    <section class="arrivals" hidden={all.length === 0}>
      {held > 0 && <p class="held">{t("namesHeld", held)}</p>}
      <div class="crowd" ref={useFit(28)}>
        <ul data-testid="arrivals">
          {page.map((one) => (
            <Arrival key={one.label} {...one} />
          ))}
        </ul>
      </div>
      {pager}
    </section>
  );
}

function Arrival({
  label,
  devices,
  number,
}: {
  label: string;
  devices: string[];
  number: number;
}): VNode {
  return (
    <li ref={useOptionStyle(number)}>
      <Button class="" dir="auto" title={t("takeName")} onPress={() => removeName(label, devices)}>
        {label}
      </Button>
    </li>
  );
}

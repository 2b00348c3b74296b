// The switch that keeps the class's data off students' phones, and the phones that are let in anyway.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { deviceNumber, restrictHosting } from "/ftweb/door.js";
import { t } from "/lib/words.js";
import { sortByName } from "../classes/roll-call";
import { arrived } from "../handover/attendee-rows";
import { chooseFailoverHint } from "../model/failover-hint";
import { isHostingRestricted, isRestrictedByRun, setTrust, trustedDevices } from "../model/hosting";
import { connection, status } from "../model/server";
import { Problems, Switch } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { useSearch } from "../ui/search";
import { useStableDuringPress } from "../ui/stable-value";

/** The key of the words that say what the class would survive, by the header's shorter hint. */
const SURVIVAL_WORDS: Record<string, string> = {
  coverBoth: "ownSurvivesNothing",
  coverLaptop: "ownSurvivesTab",
  coverTab: "ownSurvivesLaptop",
  laptopPartly: "ownSurvivesPartly",
  laptopCovered: "ownSurvivesBoth",
};

const survival = computed(() => {
  const { count = 0, total = 0 } = status.value.survivingPages ?? {};
  // Without a host, that this tab does not host says nothing about who could.
  const hint = status.value.hostId === null ? undefined : chooseFailoverHint(status.value);
  const key = SURVIVAL_WORDS[hint ?? ""];
  return t(key ?? "ownSurvivesUnknown", count, total);
});

const trustedCount = computed(() => trustedDevices.value.length);

export const OwnDevices = (): VNode => (
  <div class="own-devices">
    <Switch
      data-testid="own-devices"
      on={isHostingRestricted.value}
      disabled={isRestrictedByRun.value}
      onSwitch={(on) => restrictHosting(connection, on)}
    >
      {t("ownSwitch")}
    </Switch>
    <p class="soft small">{t(isRestrictedByRun.value ? "ownForPaced" : "ownHow")}</p>
    {isHostingRestricted.value && (
      <>
        <p class="small" data-testid="own-survives">
          {survival}
        </p>
        <button
          type="button"
          class="quiet small"
          data-testid="choose-phones"
          onClick={() => void showDialog(<PhoneChoice />)}
        >
          {trustedCount.value ? t("ownPhonesIn", trustedCount.value) : t("ownLetIn")}
        </button>
      </>
    )}
  </div>
);

interface Owner {
  id: string;
  name: string;
  phones: string[];
}

/** Lists the students who have come, and then the phones that are in without being one of theirs. */
function listOwners(trusted: string[]): Owner[] {
  const students = sortByName(arrived.value.filter(({ phones }) => phones.length));
  const known = new Set(students.flatMap(({ phones }) => phones));
  const others = trusted
    .filter((id) => !known.has(id))
    .map((id) => ({
      id,
      name: t("ownOtherPhone", `\u2066${deviceNumber(id)}\u2069`),
      phones: [id],
    }));
  return [...students, ...others];
}

function PhoneChoice(): VNode {
  const trusted = trustedDevices.value;
  const owners = useStableDuringPress(listOwners(trusted));
  const [search, found] = useSearch(t("findName"), owners, ({ name }) => name);
  return (
    <>
      <h2>{t("ownLetIn")}</h2>
      <p>{t("ownLetInHow")}</p>
      {owners.length === 0 && <p class="soft">{t("ownNobody")}</p>}
      {search}
      <Problems>
        <div class="scroller own-phones">
          {found.map(({ id, name, phones }) => (
            <Switch
              key={id}
              data-testid="let-in"
              on={phones.some((phone) => trusted.includes(phone))}
              // Her earlier phones may be in other hands by now.
              onSwitch={(on) => setTrust(on ? phones.slice(0, 1) : phones, on)}
            >
              <bdi>{name}</bdi>
            </Switch>
          ))}
        </div>
      </Problems>
    </>
  );
}

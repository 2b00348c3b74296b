// The Start place: today's class and lesson, how to join, and who has come.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { stageOnly } from "../model/place";
import { JoinPanel } from "../present/join-panel";
import { QuickPolls } from "../present/quick-polls";
import { CurrentClass } from "./current-class";
import { Remote } from "./remote";
import { Settings } from "./settings";
import { TodayForm } from "./today";

export const Start = (): VNode => (
  <div class="start">
    <div class="rail">
      <TodayForm />
      <Remote />
      <section class="panel">
        <h2>{t("quick")}</h2>
        <p class="soft small">{t("quickHow")}</p>
        <QuickPolls handles={!stageOnly.value} />
      </section>
    </div>
    {!stageOnly.value && <JoinPanel />}
    <div class="rail">
      <CurrentClass />
      <Settings />
    </div>
  </div>
);

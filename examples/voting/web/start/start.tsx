// The Start place: today's class and lesson, how to join, and who has come.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { stageOnly } from "../model/place";
import { QuickPolls } from "../present/quick-polls";
import { CurrentClass } from "./current-class";
import { Invitation } from "./invitation";
import { hasLesson } from "./lesson-field";
import { Remote } from "./remote";
import { Settings } from "./settings";
import { TodayForm } from "./today";

/** Lets a new teacher ask something at once. Later she finds these buttons under Present. */
const FirstPoll = (): VNode => (
  <section class="panel">
    <h2>{t("quick")}</h2>
    <p class="soft small">{t("quickHow")}</p>
    <QuickPolls />
  </section>
);

export const Start = (): VNode => (
  <div class="start">
    <div class="rail">
      <TodayForm />
      <Remote />
      {!hasLesson.value && <FirstPoll />}
    </div>
    {!stageOnly.value && <Invitation />}
    <div class="rail">
      <CurrentClass />
      <Settings />
    </div>
  </div>
);

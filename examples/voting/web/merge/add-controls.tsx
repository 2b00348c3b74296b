// The ways into the dialog: a button for files, the list of what was set aside, and the notices.

import type { VNode } from "preact";
import { useRef } from "preact/hooks";
import type { SetAside } from "/ftweb/backups.js";
import { t } from "/lib/words.js";
import { formatDate } from "../classes/runs";
import { place, stageOnly } from "../model/place";
import { Button } from "../ui/controls";
import { offerSources, shownJob, unfinished } from "./adding";
import { markRead, setAsideData, unseenData } from "./set-aside";
import { makeFileSource, makeSetAsideSource } from "./sources";

const nameSetAside = ({ made }: SetAside): string => t("setAsideOn", formatDate(made));

const offerSetAside = (data: SetAside): void =>
  void offerSources([makeSetAsideSource(data.id, nameSetAside(data))]);

function offerChosenFiles({ currentTarget: input }: { currentTarget: HTMLInputElement }): void {
  if (input.files?.length) void offerSources([...input.files].map(makeFileSource));
  input.value = "";
}

/** The button that adds from a file, and one for each time that data was set aside. */
export function AddControls(): VNode {
  const input = useRef<HTMLInputElement>(null);
  return (
    <>
      <Button
        class="quiet"
        data-testid="add-from-laptop"
        aria-describedby="add-hint"
        onPress={() => input.current?.click()}
      >
        {t("addFromLaptop")}
      </Button>
      <input
        type="file"
        data-testid="add-files"
        multiple
        hidden
        ref={input}
        onChange={offerChosenFiles}
      />
      <p id="add-hint" class="soft small">
        {t("addHint")}
      </p>
      {setAsideData.value.map((data) => (
        <Button
          key={data.id}
          class="quiet"
          data-testid="set-aside"
          onPress={() => offerSetAside(data)}
        >
          {nameSetAside(data)}
        </Button>
      ))}
    </>
  );
}

/** Tells of set-aside work and of an interrupted adding, unless the class is looking. */
export function AddNotices(): VNode | null {
  const [[data], left] = [unseenData.value, !shownJob.value && unfinished.value];
  if (stageOnly.value || place.value === "present") return null;
  return (
    <>
      {data && (
        <div
          class="fold add-notice"
          data-testid="set-aside-notice"
          data-ftweb-replaces={data.notice}
        >
          <span role="status">{t("setAsideNotice", formatDate(data.made))}</span>
          <Button data-testid="see-set-aside" onPress={() => offerSetAside(data)}>
            {t("setAsideSee")}
          </Button>
          <Button
            class="quiet"
            row={nameSetAside(data)}
            title={t("setAsideStays")}
            onPress={() => markRead(data.id)}
          >
            {t("dismissWarning")}
          </Button>
        </div>
      )}
      {left && (
        <div class="fold add-notice" data-testid="add-interrupted">
          <span role="status">
            {t("addInterrupted", left.name)} {t(left.isFile ? "addDropAgain" : "addOpenAgain")}
          </span>
          <Button class="quiet" row={left.name} onPress={() => (unfinished.value = null)}>
            {t("dismissWarning")}
          </Button>
        </div>
      )}
    </>
  );
}

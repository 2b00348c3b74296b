// The dialog that gives a phone's answers to a student of the class.

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { attendees, resolveMergedId } from "../rules/roll";
import { compareNames } from "../model/compare-names";
import { showDialog } from "../ui/dialog";
import { giveAnswers } from "./amend-cell";
import { translateHeadings } from "./export";
import { getList } from "./marks";
import type { MarkedRun } from "./marks";
import { describeEarned, GivingWarnings, PhoneAnswers } from "./phone-answers";

/** A row of a lesson. Without `id` it is a nameless phone's. */
interface AnswerSource {
  id?: string;
  name: string;
  devices: string[];
}

/** Returns the students of a run's class, by name. */
export function listClassmates(run: MarkedRun): { id: string; name: string }[] {
  const list = getList(run);
  return Object.entries(list)
    .flatMap(([id, { name, deleted }]) =>
      name && !deleted && resolveMergedId(list, id) === id ? { id, name } : [],
    )
    .sort((a, b) => compareNames(a.name, b.name));
}

export function askWhoseAnswers(run: MarkedRun, from: AnswerSource): Promise<boolean> {
  if (listClassmates(run).every(({ id }) => id === from.id)) return showDialog(t("giveNobody"));
  return showDialog(<GiveFields run={run} from={from} />, t("save"), (form) => {
    const devices = form.getAll("device") as string[];
    if (!devices.length) throw new Error(t("giveNoPhone"));
    return giveAnswers(run, devices, form.get("student") as string);
  });
}

function GiveFields({ run, from }: { run: MarkedRun; from: AnswerSource }): VNode {
  const [id, setId] = useState("");
  const [chosen, setChosen] = useState(from.devices);
  const w = translateHeadings();
  const present = new Set(attendees(run.names, getList(run)).map((one) => one.id));
  const others = listClassmates(run).filter((one) => one.id !== from.id);
  // A nameless phone is most likely that of somebody who seems to be absent.
  const groups = [
    { label: w.cellAbsent, students: others.filter((one) => !present.has(one.id)) },
    { label: w.cellPresent, students: others.filter((one) => present.has(one.id)) },
  ].filter(({ students }) => students.length);
  const toggle = (device: string, on: boolean): void =>
    setChosen(from.devices.filter((one) => (one === device ? on : chosen.includes(one))));
  return (
    <div class="marking amending">
      <h2>
        <bdi>{from.name}</bdi>
      </h2>
      {from.devices.map((device, at) => (
        <label key={device} class="choice">
          <input
            type="checkbox"
            name="device"
            value={device}
            hidden={from.devices.length === 1}
            checked={chosen.includes(device)}
            onChange={(event) => toggle(device, event.currentTarget.checked)}
          />
          <span>
            {from.devices.length > 1 && `${t("phoneNumber", at + 1)}: `}
            <b>{describeEarned(run, [device])}</b>
            <PhoneAnswers run={run} devices={[device]} />
          </span>
        </label>
      ))}
      <label>
        {t("giveWhose")}
        <select
          class="field"
          name="student"
          data-testid="give-student"
          required
          value={id}
          onChange={(event) => setId(event.currentTarget.value)}
        >
          <option value="">{t("giveChoose")}</option>
          {groups.map(({ label, students }) => (
            <optgroup label={label}>
              {students.map((one) => (
                <option value={one.id} dir="auto">
                  {one.name}
                </option>
              ))}
            </optgroup>
          ))}
        </select>
      </label>
      {id && <GivingWarnings run={run} id={id} devices={chosen} />}
    </div>
  );
}

// A class's list.

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { askForNames } from "../classes/add-students";
import { editClass, isInProgress, loadClass, missingCodes } from "../classes/class-store";
import type { Class } from "../classes/class-store";
import * as edits from "../classes/list-edits";
import { byName, kept, look, NAME_CHARS } from "../model/names";
import type { List } from "../model/names";
import { chosenClass } from "../model/results-tab";
import { send } from "../model/server";
import { Button, Switch } from "../ui/controls";
import { dialog } from "../ui/dialog";
import { useSearch } from "../ui/search";
import { tooLong } from "../ui/text";
import { headings, saveXlsx } from "./export";
import { tame } from "./file-names";
import { Loaded } from "./loading";
import { useFirst } from "./table-parts";

/** As in students.py. */
const MOST = 1000;

type Entry = Student & { id: string };

/** Deleted students come last, for as long as they can be brought back. */
const entries = (list: List): Entry[] =>
  Object.entries(list)
    .flatMap(([id, student]) =>
      student.name && kept(list, id) === id ? Object.assign({ id }, student) : [],
    )
    .sort((a, b) => Number(!!a.deleted) - Number(!!b.deleted) || byName(a.name, b.name));

export const Students = ({ name }: { name: string }): VNode => (
  <Loaded key={name} job={(onProgress) => loadClass(name, onProgress)}>
    {(group) => <Roster group={group} />}
  </Loaded>
);

function Roster({ group }: { group: Class }): VNode {
  const all = entries(group.list);
  const [search, found] = useSearch(t("findName"), all, ({ name }) => name);
  const [shown, more] = useFirst(found);
  // The projector may be on.
  const [codes, setCodes] = useState(false);
  const showCodes = (on: boolean): Promise<void> =>
    editClass(group, missingCodes(group.list)).then(() => setCodes(on));
  return (
    <>
      {group.problems.map((problem) => (
        <p class="problem">{t("termLacks", problem)}</p>
      ))}
      <div class="row">
        {group.name && (
          <Button class="primary" data-testid="add-students" onPress={() => askToAdd(group)}>
            {t("addToList")}
          </Button>
        )}
        {group.name && all.length > 0 && (
          <>
            <Switch on={codes} onSwitch={showCodes} data-testid="show-codes">
              {t("showCodes")}
            </Switch>
            <Button class="quiet" data-testid="export-codes" onPress={() => saveCodes(group)}>
              {t("saveCodes")}
            </Button>
          </>
        )}
        {search}
      </div>
      <p class="soft small">{t(group.name ? "listWhy" : "listNeedsName")}</p>
      <ul class="records">
        {shown.map((student) => (
          <Row key={student.id} group={group} student={student} codes={codes} />
        ))}
      </ul>
      <div class="row">
        {more}
        {!isInProgress(group.name) && (
          <Button class="quiet" data-testid="delete-class" onPress={() => askToDelete(group)}>
            {t("deleteClass")}
          </Button>
        )}
      </div>
    </>
  );
}

function Row({ group, student, codes }: { group: Class; student: Entry; codes: boolean }): VNode {
  const [{ list }, { id, name, deleted }] = [group, student];
  const action = (label: string, handle: string, work: () => unknown): VNode => (
    <Button
      key={handle}
      class="quiet"
      data-testid={handle}
      aria-label={`${label}: ${name}`}
      onPress={work}
    >
      {label}
    </Button>
  );
  const renew = (): Promise<boolean> =>
    dialog(t("renewCodeSure", name), t("renewCode"), () =>
      editClass(group, edits.renewCode(list, id)),
    );
  const merged = edits.members(list, id).filter((one) => one !== id);
  return (
    <li data-testid="student">
      <div>
        <b>
          {deleted ? (
            <s>
              <bdi>{name}</bdi>
            </s>
          ) : (
            <bdi>{name}</bdi>
          )}
        </b>{" "}
        {codes && !deleted && (
          <code dir="ltr" data-testid="student-code">
            {student.code}
          </code>
        )}{" "}
        <span class="soft small">
          {deleted ? t("deletedUntil") : !student.devices && !merged.length && t("neverJoined")}
        </span>
      </div>
      <div class="row small">
        {deleted
          ? action(t("restoreStudent"), "restore-student", () =>
              editClass(group, edits.setDeleted(list, id, false)),
            )
          : [
              ...merged.map((one) => (
                <Button
                  key={one}
                  class="quiet"
                  data-testid="undo-merge"
                  onPress={() => editClass(group, edits.merge(one, null))}
                >
                  {t("undoMerge", `\u2068${list[one]?.name}\u2069`)}
                </Button>
              )),
              codes && action(t("renewCode"), "renew-code", renew),
              action(t("renameStudent"), "rename-student", () => askToRename(group, student)),
              action(t("mergeStudent"), "merge-student", () => askToMerge(group, student)),
              action(t("delete"), "delete-student", () =>
                editClass(group, edits.setDeleted(list, id, true)),
              ),
            ]}
      </div>
    </li>
  );
}

/** Cleans new names, or says what is wrong with one. */
function checked(list: List, typed: string[], own = ""): string[] {
  const taken = new Set(
    Object.entries(list).flatMap(([id, { name }]) => (id === own ? [] : look(name))),
  );
  return typed.map(edits.cleanName).map((name) => {
    const problem = !name
      ? t("nameMissing")
      : taken.has(look(name))
        ? t("nameOnList", name)
        : tooLong(name, NAME_CHARS);
    if (problem) throw new Error(problem);
    taken.add(look(name));
    return name;
  });
}

const knownIn = (list: List): Set<string> =>
  new Set(Object.values(list).map(({ name }) => look(name)));

function askToAdd(group: Class): Promise<boolean> {
  const before = knownIn(group.list);
  return askForNames(
    (name) => before.has(look(name)),
    async (names) => {
      // Students may have joined while the dialog was open.
      const now = await loadClass(group.name);
      const known = knownIn(now.list);
      const added = checked(
        now.list,
        names.filter((name) => !known.has(look(name))),
      );
      const count = Object.values(now.list).filter(({ deleted }) => !deleted).length;
      if (count + added.length > MOST) throw new Error(t("listFull", MOST));
      await editClass(now, edits.add(now.list, added));
    },
  );
}

function askToRename(group: Class, { id, name }: Entry): Promise<boolean> {
  const field = (
    <label class="correction">
      {headings().colName}
      <input class="field" name="name" data-testid="student-name" dir="auto" defaultValue={name} />
    </label>
  );
  return dialog(field, t("renameStudent"), (form) => {
    const [wanted = ""] = checked(group.list, [form.get("name") as string], id);
    return editClass(group, edits.rename(id, wanted));
  });
}

function askToMerge(group: Class, { id, name }: Entry): Promise<boolean> {
  const others = entries(group.list).filter((other) => other.id !== id && !other.deleted);
  const fields = (
    <label class="correction">
      <b>{t("mergeWho", `\u2068${name}\u2069`)}</b>
      <select class="field" name="into" data-testid="merge-into" required>
        <option value="" />
        {others.map((other) => (
          <option value={other.id}>{other.name}</option>
        ))}
      </select>
      <span class="soft small">{t("mergeWhy")}</span>
    </label>
  );
  return dialog(fields, t("mergeStudent"), (form) =>
    editClass(group, edits.merge(id, form.get("into") as string)),
  );
}

async function askToDelete({ name, runs, problems }: Class): Promise<void> {
  const sure = t("deleteClassSure", name, runs.length + problems.length);
  if (await dialog(sure, t("delete"), () => send("delete_class", { name })))
    chosenClass.value = undefined;
}

async function saveCodes(group: Class): Promise<void> {
  const [w, added] = [headings(), missingCodes(group.list)];
  await editClass(group, added);
  const lines = entries(group.list)
    .filter(({ deleted }) => !deleted)
    .map(({ id, name, code }) => [name, code ?? added[id]?.code ?? ""]);
  await saveXlsx(
    [{ name: t("students"), rows: [[w.colName, w.colCode], ...lines] }],
    `${tame(group.name)}, ${t("students")}`,
  );
}

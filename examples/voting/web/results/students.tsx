// Shows a class's list of students, and lets the teacher add, rename, merge and delete them.

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { askForNames } from "../classes/add-students";
import { editClass, isInProgress, loadClass, createMissingCodes } from "../classes/class-store";
import type { LoadedClass } from "../classes/class-store";
import * as edits from "../classes/list-edits";
import { compareNames, resolveMergedId, normalizeName, NAME_CHARS } from "../model/names";
import type { StudentList } from "../model/names";
import { chosenClass } from "../model/results-tab";
import { send } from "../model/server";
import { Button, Switch } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { useSearch } from "../ui/search";
import { describeExcessLength } from "../ui/text";
import { translateHeadings, saveXlsx } from "./export";
import { sanitizeFileName } from "./file-names";
import { Loader } from "./loading";
import { useShowMore } from "./table-parts";

/** How many students a class can have, as in students.py. */
const MOST_STUDENTS = 1000;

type StudentWithId = Student & { id: string };

/**
 * Returns a list's students by name. Deleted students come last, for as long as they can be brought
 * back.
 */
const listStudents = (list: StudentList): StudentWithId[] =>
  Object.entries(list)
    .flatMap(([id, student]) =>
      student.name && resolveMergedId(list, id) === id ? Object.assign({ id }, student) : [],
    )
    .sort((a, b) => Number(!!a.deleted) - Number(!!b.deleted) || compareNames(a.name, b.name));

export const Students = ({ name }: { name: string }): VNode => (
  <Loader key={name} job={(onProgress) => loadClass(name, onProgress)}>
    {(group) => <Roster group={group} />}
  </Loader>
);

function Roster({ group }: { group: LoadedClass }): VNode {
  const all = listStudents(group.list);
  const [search, found] = useSearch(t("findName"), all, ({ name }) => name);
  const [shown, more] = useShowMore(found);
  // The projector may be on.
  const [codes, setCodes] = useState(false);
  const showCodes = (on: boolean): Promise<void> =>
    editClass(group, createMissingCodes(group.list)).then(() => setCodes(on));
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
          <StudentRow key={student.id} group={group} student={student} codes={codes} />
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

function StudentRow({
  group,
  student,
  codes,
}: {
  group: LoadedClass;
  student: StudentWithId;
  codes: boolean;
}): VNode {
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
    showDialog(t("renewCodeSure", name), t("renewCode"), () =>
      editClass(group, edits.renewCode(list, id)),
    );
  const merged = edits.listMergedIds(list, id).filter((one) => one !== id);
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
                  onPress={() => editClass(group, edits.mergeStudent(one, null))}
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

/** Returns new names cleaned, or throws what is wrong with one. */
function validateNames(list: StudentList, typed: string[], own = ""): string[] {
  const taken = new Set(
    Object.entries(list).flatMap(([id, { name }]) => (id === own ? [] : normalizeName(name))),
  );
  return typed.map(edits.cleanName).map((name) => {
    const problem = !name
      ? t("nameMissing")
      : taken.has(normalizeName(name))
        ? t("nameOnList", name)
        : describeExcessLength(name, NAME_CHARS);
    if (problem) throw new Error(problem);
    taken.add(normalizeName(name));
    return name;
  });
}

const collectKnownNames = (list: StudentList): Set<string> =>
  new Set(Object.values(list).map(({ name }) => normalizeName(name)));

function askToAdd(group: LoadedClass): Promise<boolean> {
  const before = collectKnownNames(group.list);
  return askForNames(
    (name) => before.has(normalizeName(name)),
    async (names) => {
      // Students may have joined while the dialog was open.
      const now = await loadClass(group.name);
      const known = collectKnownNames(now.list);
      const added = validateNames(
        now.list,
        names.filter((name) => !known.has(normalizeName(name))),
      );
      const count = Object.values(now.list).filter(({ deleted }) => !deleted).length;
      if (count + added.length > MOST_STUDENTS) throw new Error(t("listFull", MOST_STUDENTS));
      await editClass(now, edits.addStudents(now.list, added));
    },
  );
}

function askToRename(group: LoadedClass, { id, name }: StudentWithId): Promise<boolean> {
  const field = (
    <label class="correction">
      {translateHeadings().colName}
      <input class="field" name="name" data-testid="student-name" dir="auto" defaultValue={name} />
    </label>
  );
  return showDialog(field, t("renameStudent"), (form) => {
    const [wanted = ""] = validateNames(group.list, [form.get("name") as string], id);
    return editClass(group, edits.renameStudent(id, wanted));
  });
}

function askToMerge(group: LoadedClass, { id, name }: StudentWithId): Promise<boolean> {
  const others = listStudents(group.list).filter((other) => other.id !== id && !other.deleted);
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
  return showDialog(fields, t("mergeStudent"), (form) =>
    editClass(group, edits.mergeStudent(id, form.get("into") as string)),
  );
}

async function askToDelete({ name, runs, problems }: LoadedClass): Promise<void> {
  const sure = t("deleteClassSure", name, runs.length + problems.length);
  if (await showDialog(sure, t("delete"), () => send("delete_class", { name })))
    chosenClass.value = undefined;
}

async function saveCodes(group: LoadedClass): Promise<void> {
  const [w, added] = [translateHeadings(), createMissingCodes(group.list)];
  await editClass(group, added);
  const lines = listStudents(group.list)
    .filter(({ deleted }) => !deleted)
    .map(({ id, name, code }) => [name, code ?? added[id]?.code ?? ""]);
  await saveXlsx(
    [{ name: t("students"), rows: [[w.colName, w.colCode], ...lines] }],
    `${sanitizeFileName(group.name)}, ${t("students")}`,
  );
}

// Shows one student of a class's list, and lets the teacher rename, merge and delete her.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { editClass } from "../classes/class-store";
import type { LoadedClass } from "../classes/class-store";
import { askToErase, listErasable } from "../classes/erase";
import * as edits from "../classes/list-edits";
import { listAbsentStudents } from "../classes/roll-call";
import type { NamedStudent } from "../classes/roll-call";
import { UnlistedChoice } from "../classes/unlisted-choice";
import { attendees, resolveMergedId, normalizeName } from "../rules/roll";
import { compareNames } from "../model/compare-names";
import { NAME_CHARS } from "../rules/generated";
import type { StudentList } from "../rules/roll";
import { cleanName } from "../rules/questions";
import { Button } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { describeExcessLength } from "../ui/text";
import { translateHeadings } from "./export";

type StudentWithId = Student & { id: string };

/**
 * Returns a list's students by name. Deleted students come last, for as long as they can be brought
 * back.
 */
export const listStudents = (list: StudentList): StudentWithId[] =>
  Object.entries(list)
    .flatMap(([id, student]) =>
      student.name && resolveMergedId(list, id) === id ? Object.assign({ id }, student) : [],
    )
    .sort((a, b) => Number(!!a.deleted) - Number(!!b.deleted) || compareNames(a.name, b.name));

export function StudentRow({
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
    <Button key={handle} class="quiet" data-testid={handle} row={name} onPress={work}>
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
          ? [
              action(t("restoreStudent"), "restore-student", () =>
                editClass(group, edits.setDeleted(list, id, false)),
              ),
              action(t("eraseStudent"), "erase-student", () => askToErase(group, id)),
            ]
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
      {student.unlisted && !deleted && (
        <div class="doubt" data-testid="unlisted">
          <p class="problem">{t("whoIsUnlisted")}</p>
          <UnlistedChoice
            className={group.name}
            student={student}
            candidates={listCandidates(group, id)}
          />
        </div>
      )}
    </li>
  );
}

/** Returns who an unlisted name may mean: those who were absent when it was last used. */
function listCandidates({ runs, list }: LoadedClass, id: string): NamedStudent[] {
  const latestFirst = [...runs];
  latestFirst.reverse();
  const run = latestFirst.find(({ names }) => attendees(names, list).some((one) => one.id === id));
  const absent = listAbsentStudents(run?.names ?? { _of: {} }, list);
  return absent.filter((one) => !list[one.id]?.unlisted);
}

/** The deleted students who cannot be brought back, but whom earlier lessons still have. */
export function FormerStudents({ group }: { group: LoadedClass }): VNode | null {
  const former = listErasable(group).filter(({ id }) => !group.list[id]?.name);
  if (former.length === 0) return null;
  return (
    <details class="fold" data-testid="former-students">
      <summary>{t("formerStudents", former.length)}</summary>
      <ul class="records">
        {former.map(({ id, name }) => (
          <li key={id}>
            <bdi>{name}</bdi>
            <Button
              class="quiet"
              data-testid="erase-student"
              aria-label={`${t("eraseStudent")}: ${name}`}
              onPress={() => askToErase(group, id)}
            >
              {t("eraseStudent")}
            </Button>
          </li>
        ))}
      </ul>
    </details>
  );
}

/** Returns a student's new name cleaned, or throws what is wrong with it. */
function validateName(list: StudentList, id: string, typed: string): string {
  const name = cleanName(typed);
  const isTaken = Object.entries(list).some(
    ([key, other]) => key !== id && normalizeName(other.name) === normalizeName(name),
  );
  if (!name) throw new Error(t("nameMissing"));
  const problem = isTaken ? t("nameOnList", name) : describeExcessLength(name, NAME_CHARS);
  if (problem) throw new Error(problem);
  return name;
}

function askToRename(group: LoadedClass, { id, name }: StudentWithId): Promise<boolean> {
  const field = (
    <label class="correction">
      {translateHeadings().colName}
      <input class="field" name="name" data-testid="student-name" dir="auto" defaultValue={name} />
    </label>
  );
  return showDialog(field, t("renameStudent"), (form) => {
    const wanted = validateName(group.list, id, form.get("name") as string);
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
          <option value={other.id} dir="auto">
            {other.name}
          </option>
        ))}
      </select>
      <span class="soft small">{t("mergeWhy")}</span>
    </label>
  );
  return showDialog(fields, t("mergeStudent"), (form) =>
    editClass(group, edits.mergeStudent(id, form.get("into") as string)),
  );
}

// Shows a class's list of students, and lets the teacher rename or delete the class.

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { askToAddStudents } from "../classes/add-students";
import { hasList, isInProgress, loadClass } from "../classes/class-store";
import type { LoadedClass } from "../classes/class-store";
import { cleanName } from "../rules/questions";
import { chooseNameOrder, sortsByLastName } from "../model/name-order";
import { chosenClass } from "../model/results-tab";
import { send } from "../model/server";
import { Button, Switch } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { useSearch } from "../ui/search";
import { Loader } from "./loading";
import { MissingLessons } from "./missing-lessons";
import { PersonalCodes } from "./personal-codes";
import { FormerStudents, listStudents, StudentRow } from "./student-row";
import { useShowMore } from "./table-parts";

export const Students = ({ name }: { name: string }): VNode => (
  <Loader key={name} job={(onProgress) => loadClass(name, onProgress)}>
    {(group) => (
      <>
        {group.unread.length > 0 && <MissingLessons lessons={group.unread} />}
        {hasList(group) ? (
          <Roster group={group} />
        ) : (
          <div class="row">
            <DeleteButton group={group} />
          </div>
        )}
      </>
    )}
  </Loader>
);

const isUnlisted = ({ unlisted, deleted }: Student): boolean => !!unlisted && !deleted;

function Roster({ group }: { group: LoadedClass }): VNode {
  // Those who wait for the teacher come first, so that a long list does not hide them.
  const all = listStudents(group.list).sort(
    (a, b) => Number(isUnlisted(b)) - Number(isUnlisted(a)),
  );
  const [search, found] = useSearch(t("findName"), all, ({ name }) => name);
  const [shown, more] = useShowMore(found);
  // The projector may be on.
  const [codes, setCodes] = useState(false);
  const why = group.codesRequired ? t("listNeedsCodes") : t("listWhy");
  return (
    <>
      <div class="row">
        {group.name && (
          <>
            <Button
              class="primary"
              data-testid="add-students"
              onPress={() => askToAddStudents(group)}
            >
              {t("addToList")}
            </Button>
            <Button data-testid="rename-class" onPress={() => askToRenameClass(group)}>
              {t("renameClass")}
            </Button>
          </>
        )}
        {all.length > 1 && (
          <Switch on={sortsByLastName.value} onSwitch={chooseNameOrder}>
            {t("byLastName")}
          </Switch>
        )}
        {search}
      </div>
      {group.name && (all.length > 0 || group.codesRequired) && (
        <PersonalCodes group={group} shown={codes} onShow={setCodes} />
      )}
      <p class="soft small">{group.name ? why : t("listNeedsName")}</p>
      <ul class="records">
        {shown.map((student) => (
          <StudentRow key={student.id} group={group} student={student} codes={codes} />
        ))}
      </ul>
      <FormerStudents group={group} />
      <div class="row">
        {more}
        <DeleteButton group={group} />
      </div>
    </>
  );
}

const DeleteButton = ({ group }: { group: LoadedClass }): VNode | null =>
  isInProgress(group.name) ? null : (
    <Button class="quiet" data-testid="delete-class" onPress={() => askToDelete(group)}>
      {t("deleteClass")}
    </Button>
  );

function askToRenameClass({ name }: LoadedClass): Promise<boolean> {
  const field = (
    <label class="correction">
      {t("className")}
      <input
        class="field"
        name="to"
        data-testid="class-name"
        dir="auto"
        autocomplete="off"
        defaultValue={name}
      />
    </label>
  );
  return showDialog(field, t("renameStudent"), async (form) => {
    const to = cleanName(form.get("to") as string);
    if (!to) throw new Error(t("nameMissing"));
    await send("rename_class", { name, to }).catch((error: unknown) => {
      const isTaken = (error as { code?: string }).code === "name_taken";
      throw isTaken ? new Error(t("classNameTaken", `\u2068${to}\u2069`)) : error;
    });
    chosenClass.value = to;
  });
}

async function askToDelete({ name, runs, unread }: LoadedClass): Promise<void> {
  const sure = t("deleteClassSure", name, runs.length + unread.length);
  if (await showDialog(sure, t("delete"), () => send("delete_class", { name })))
    chosenClass.value = undefined;
}

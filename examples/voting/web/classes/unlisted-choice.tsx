// Lets the teacher say who somebody is whose name is not on the class's list.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { Button } from "../ui/controls";
import { editClass, loadClass } from "./class-store";
import type { ListEdit } from "./list";
import { mergeStudent } from "./list-edits";
import { guessStudents } from "./roll-call";
import type { NamedStudent } from "./roll-call";
import { StudentPicker } from "./student-picker";

interface Props {
  className: string;
  student: NamedStudent;
  /** The listed students whom the name may mean, usually the absent ones. */
  candidates: NamedStudent[];
}

/** Merges the student into one of the candidates, or accepts her as a new one. */
export function UnlistedChoice({ className, student, candidates }: Props): VNode {
  const save = async (edit: ListEdit): Promise<void> => editClass(await loadClass(className), edit);
  const guesses = guessStudents(student.name, candidates);
  return (
    <StudentPicker
      subject={student.name}
      guesses={guesses}
      students={candidates}
      onPick={(id) => save(mergeStudent(student.id, id))}
    >
      <Button
        data-testid="new-student"
        aria-label={`${student.name}: ${t("newStudent")}`}
        onPress={() => save({ [student.id]: { unlisted: false } })}
      >
        {t("newStudent")}
      </Button>
    </StudentPicker>
  );
}

// Decides which lesson is in view after an import. A lesson that the teacher has chosen meanwhile
// stays, or her next press would start a class with the wrong one.

import { viewLesson } from "../handover/handover";

let hasChosen = false;

/** Has the imports that have begun leave the viewed lesson in view. */
export function keepViewedLesson(): void {
  hasChosen = true;
}

export function viewChosenLesson(id: string): Promise<void> {
  keepViewedLesson();
  return viewLesson(id);
}

/** Lets imports show their lessons again. Call it when the teacher asks for one. */
export function forgetLessonChoice(): void {
  hasChosen = false;
}

export async function viewImportedLesson(id: string): Promise<void> {
  if (!hasChosen) await viewLesson(id);
}

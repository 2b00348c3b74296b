/**
 * Warns of questions whose GIFT export means something else in Moodle. ftweb itself reads each back
 * unchanged, unless it has a rule that GIFT cannot hold.
 */

import { losesRules } from "../answers/plain-entries";
import { createNote, type Draft, type Format, type Note } from "../model";

/** Returns the warnings for an export. A note's `line` is the place of its draft, from 1. */
export function exportNotes(format: Format, drafts: Draft[]): Note[] {
  if (format !== "gift") return [];
  return drafts.flatMap((draft, at) => {
    if (losesRules(draft)) return [createNote("giftLoses", at + 1)];
    const rights = draft.options.filter(({ right }) => right).length;
    // Moodle's grades go from a tenth straight to a twentieth.
    if (draft.kind === "multiple" && rights > 10 && rights < 20)
      return [createNote("moodleGrade", at + 1, rights)];
    const differs =
      draft.strict === true ||
      /^(rating|ranking)$/.test(draft.kind) ||
      (/^(single|multiple)$/.test(draft.kind) && rights === 0) ||
      (draft.kind === "number" && !draft.accepted?.length) ||
      draft.accepted?.some((one) => one.includes("->")) ||
      draft.options.some(({ match = "" }) => match.length > 255 || /\n|\$.+\$/.test(match));
    return differs ? [createNote("moodleDiffers", at + 1)] : [];
  });
}

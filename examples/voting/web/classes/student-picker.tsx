// Buttons with which the teacher says, in one press, which student somebody is.

import type { ComponentChildren, VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { Button } from "../ui/controls";
import { useStableDuringPress } from "../ui/stable-value";
import type { NamedStudent } from "./roll-call";

/** This many students have a button before the teacher asks for all. */
const MOST_GUESSES = 3;

interface Props {
  /** Who is asked about. Screen readers say it with each button. */
  subject: string;
  /** The likeliest first. */
  guesses: NamedStudent[];
  students: NamedStudent[];
  onPick: (id: string) => unknown;
  /** Further answers. */
  children?: ComponentChildren;
}

export function StudentPicker(props: Props): VNode {
  const { subject, guesses, students, onPick, children } = useStableDuringPress(props);
  const [showsAll, setShowsAll] = useState(false);
  const likely = guesses.slice(0, MOST_GUESSES);
  const others = students.filter(({ id }) => !likely.some((guess) => guess.id === id));
  const renderChoice = ({ id, name }: NamedStudent, label: string): VNode => (
    <Button
      key={id}
      data-testid="this-is"
      aria-label={`${subject}: ${t("thisIs", name)}`}
      onPress={() => onPick(id)}
    >
      {label}
    </Button>
  );
  return (
    <div class="row student-picker">
      {likely.map((one) => renderChoice(one, t("thisIs", `\u2068${one.name}\u2069`)))}
      {children}
      {others.length > 0 && (
        <button
          type="button"
          class="quiet"
          data-testid="pick-student"
          aria-expanded={showsAll}
          onClick={() => setShowsAll(!showsAll)}
        >
          {t(likely.length > 0 ? "thisIsOther" : "thisIsWho")}
        </button>
      )}
      {showsAll && <div class="row">{others.map((one) => renderChoice(one, one.name))}</div>}
    </div>
  );
}

/** Returns the absent students if they are few enough to offer each. */
export const offerIfFew = (absent: NamedStudent[]): NamedStudent[] =>
  absent.length <= MOST_GUESSES ? absent : [];

/** A lesson that students work through at their own speed (paced.py). */
interface Paced {
  /** The polls. One that has just been deleted may still be listed. */
  order: string[];
  /** How often the phones were told to send what is filled in. */
  collected?: number;
  /** All is closed, and the keys are on their way. */
  ended?: true;
}

interface Names {
  /** In a catch-up, the id of the run that its students have missed (catch_up.py). */
  _catch_up?: string;
}

interface Poll {
  /** It was opened in a self-paced lesson that has not been ended. */
  _paced?: true;
}

/** A question on the phone's screen. */
interface ShownBallot {
  mine: Mine;
  inputs: Inputs;
  ballot: { element: HTMLFormElement };
}

/** What the late modules add to each drawing of the phone's page. */
interface PhoneHooks {
  /** Where the student is, if that is their own choice. */
  step?(state: VotingState): string | undefined;
  /** The poll as this phone may show it. */
  restrict?(state: VotingState, id: string, poll: Poll): Poll;
  draw?(
    state: VotingState,
    current: string | null,
    shown: ShownBallot | undefined,
    aside: boolean,
  ): void;
}

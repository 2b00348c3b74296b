/** A lesson that students work through at their own speed (asking/paced.py). */
interface Paced {
  /** The polls. One that has just been deleted may still be listed. */
  order: string[];
  /** All is closed, and the keys are on their way unless they are withheld. */
  ended?: true;
}

interface Names {
  /** In a catch-up of ftweb 1.4, the id of the run that was missed (web/results/catch-up-upgrade.ts). */
  _catch_up?: string;
}

interface Poll {
  /** It was opened in a self-paced lesson that has not been ended. */
  _paced?: true;
}

/** A question on the phone's screen. */
interface ShownBallot {
  run: string;
  /** Its poll's id. */
  id: string;
  /** It changes with the run, and when the question is edited. */
  key: string;
  poll: Poll;
  mine: Mine;
  inputs: Inputs;
  ballot: { element: HTMLFormElement };
  withdraw: () => void;
}

/** What voter.js offers the late modules. */
interface PhonePage {
  render: () => void;
  listBallots(): ShownBallot[];
  /** Returns the key that a poll's ballot has now. */
  identifyBallot(id: string): string | undefined;
  /** Returns a poll's ballot, which is made if need be, once the code for its kind has loaded. */
  findBallot(id: string): ShownBallot | undefined;
  /** Drops all ballots, with their drafts. */
  clear(): void;
}

/** Returns a poll as this phone may show it. */
type Restrict = (state: VotingState, id: string, poll: Poll) => Poll;

/** What the late modules add to each drawing of the phone's page. */
interface PhoneHooks {
  /** Where the student is, if that is their own choice. */
  step?(state: VotingState): string | undefined;
  restrict?: Restrict;
  draw?(
    state: VotingState,
    current: string | null,
    shown: ShownBallot | undefined,
    aside: boolean,
  ): void;
}

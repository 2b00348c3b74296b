// Says which rounds are for practice, as rules/rounds.py does. /lib/marks.js has the other rules.

export interface RoundStanding {
  isAnswered: boolean;
  isRevealed: boolean;
  practice: boolean | undefined;
}

/** Whether the class has answered one of a question's rounds, and then seen the right answer. */
export function isSettled(rounds: RoundStanding[]): boolean {
  const first = rounds.findIndex(({ isAnswered }) => isAnswered);
  return first >= 0 && rounds.slice(first).some(({ isRevealed }) => isRevealed);
}

/** Whether opening one of the rounds makes it one for practice. One with votes stays marked. */
export const opensForPractice = (rounds: RoundStanding[], { isAnswered }: RoundStanding): boolean =>
  !isAnswered && rounds.some(({ practice }) => practice !== undefined) && isSettled(rounds);

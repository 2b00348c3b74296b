// While a student's phone hosts without the laptop, the state that it sends has a placeholder for
// all that is private (privacy.py). No phone can change those parts, so the page shows them as it
// last had them.

type Members = Record<string, unknown>;

const isMembers = (value: unknown): value is Members =>
  typeof value === "object" && value !== null && !Array.isArray(value);

const isPlaceholder = (value: unknown): boolean => isMembers(value) && "_ftweb_locked" in value;

/** A part that has not changed stays the same object, or each vote would redraw the whole page. */
const filled = new WeakMap<Members, Members>();

function fillMembers(now: Members, before: unknown): Members {
  let result = filled.get(now);
  if (result) return result;
  result = now;
  for (const [name, value] of Object.entries(now)) {
    if (!isMembers(value)) continue;
    const earlier = isMembers(before) ? before[name] : undefined;
    const shown = isPlaceholder(value) ? earlier : fillMembers(value, earlier);
    if (shown === value) continue;
    if (result === now) result = { ...now };
    if (shown === undefined) delete result[name];
    else result[name] = shown;
  }
  filled.set(now, result);
  return result;
}

/** Returns a state with its private parts as `before` has them. That stays if it lacks the lesson. */
export function fillPlaceholders(now: VotingState, before: VotingState): VotingState {
  if (!isPlaceholder(now._classes)) return now;
  const whole = fillMembers({ ...now }, before) as unknown as VotingState;
  return whole.lessons[whole.lesson]?._order ? whole : before;
}

// Gives a run from elsewhere the ids that its questions and students have here.

import { translateTimes } from "../model/amendments";
import type { RunDocument } from "../formats/collection";

type Translate = (id: string) => string | undefined;

/** Returns a record with other keys. Entries whose key or value has no translation are left out. */
function mapEntries<Value>(
  record: Record<string, Value> | undefined,
  toKey: Translate,
  toValue: (value: Value) => Value | undefined = (value) => value,
): Record<string, Value> {
  const entries = Object.entries(record ?? {}).flatMap(([key, value]): [string, Value][] => {
    const [newKey, newValue] = [toKey(key), toValue(value)];
    return newKey === undefined || newValue === undefined ? [] : [[newKey, newValue]];
  });
  return Object.fromEntries(entries);
}

const keep = (id: string): string => id;

/** Returns a roll with other ids for its students. Whoever has none is left out. */
export function translateStudents(roll: Names, translate: Translate): Names {
  const { owners, marks, rounds = {} } = roll._amendments ?? {};
  const _seats = mapEntries(roll._seats, keep, (seat) => {
    const student = translate(seat.student);
    return student === undefined ? undefined : { ...seat, student };
  });
  const _students = mapEntries(roll._students, translate, (student) =>
    student.into ? { ...student, into: translate(student.into) ?? null } : student,
  );
  const _amendments = {
    ...roll._amendments,
    owners: mapEntries(owners, keep, (id) => translate(id ?? "")),
    marks: mapEntries(marks, translate),
    rounds,
  };
  const _of = mapEntries(roll._of, (device) => (device in _seats ? device : undefined));
  const _changed = translateTimes(roll._changed, translate);
  return { ...roll, _of, _seats, _students, _amendments, _changed };
}

/** Returns amendments in which each number that was given by hand is changed. */
const mapGivenMarks = (
  amendments: Amendments | undefined,
  change: (given: GivenMarks) => GivenMarks,
): Amendments => ({
  ...amendments,
  marks: mapEntries(amendments?.marks, keep, (one) =>
    one && typeof one === "object" ? change(one) : one,
  ),
});

/** Returns a roll that names other runs by other ids. A catch-up from an old file gets its link. */
export function translateRuns(roll: Names, translate: (id: string) => string): Names {
  const { _catch_up, _column = _catch_up ? { of: _catch_up, at: 0 } : undefined } = roll;
  return {
    ...roll,
    ...(_catch_up && { _catch_up: translate(_catch_up) }),
    ...(_column?.of && { _column: { ..._column, of: translate(_column.of) } }),
    _amendments: mapGivenMarks(roll._amendments, (given) =>
      given.beside ? { ...given, beside: given.beside.map(translate) } : given,
    ),
  };
}

/** Returns a run with other ids for its polls. */
export function translatePolls(
  { run, corrections }: RunDocument,
  translate: (id: string) => string,
): RunDocument {
  const polls = mapEntries(run.polls, translate, (poll) =>
    poll.first ? { ...poll, first: translate(poll.first) } : poll,
  );
  const { _amendments, _changed, _answered } = run.names as Names & {
    _answered?: Record<string, string[]>;
  };
  const rounds = mapEntries(_amendments?.rounds, translate, (id) => id && translate(id));
  // The key of an open answer's mark begins with its question's id.
  const answers = mapEntries(_amendments?.answers, (key) => key.replace(/^\S+/, translate));
  const names = {
    ...run.names,
    ...(_answered && { _answered: mapEntries(_answered, keep, (ids) => ids.map(translate)) }),
    _amendments: {
      ...mapGivenMarks(_amendments, (given) => ({ ...given, of: mapEntries(given.of, translate) })),
      rounds,
      ...(_amendments?.answers && { answers }),
    },
    _changed: mapEntries(_changed, (key) =>
      key.replace(
        /^(rounds|key|answers|unasked) (\S+)/,
        (_, kind: string, id: string) => `${kind} ${translate(id)}`,
      ),
    ),
  };
  const numbers = run.numbers && { numbers: mapEntries(run.numbers, translate) };
  return {
    run: { ...run, polls, names, order: run.order.map(translate), ...numbers },
    corrections: mapEntries(corrections, translate),
  };
}

// Works out whose phone each late vote came from, as attending.py would have.
//
// 1. A seat that the run has stays, unless the phone has said "Not me" and given another name.
// 2. A name that a student has used on another phone gives this one only the gaps in her answers.
// 3. A name that the teacher has removed gets no seat, and a deleted student no answer.

import { findFreeId, NAME_CHARS, hashName, normalizeName } from "./roll";
import { matchName } from "./matching";
import type { StudentList } from "./roll";
import { readText } from "../late/late-requests";
import { cleanText } from "./questions";
import type { LateRequest } from "../late/late-requests";

interface Identity {
  id: string;
  student: Student;
  by: Seat["by"];
}

/** Where a phone's late ballots go. */
export interface LatePlace {
  /** The device, or a parked key if its own seat is not that student's (seats.py). */
  key: string;
  /** What the roll lacks for that. */
  seat?: Seat;
  student?: Student;
}

const PARKED = "~late~";

/** Follows the requests that name phones. */
export class SeatFinder {
  /** Who each phone says it is; null once it has given its name up. */
  readonly #named = new Map<string, Identity | null>();
  readonly #disowned = new Set<string>();
  readonly #names: Names;
  readonly #list: StudentList;

  /** `list` is the class's, which may be newer than the run's. */
  constructor(names: Names, list: StudentList) {
    this.#names = names;
    this.#list = { ...names._students, ...list };
  }

  follow({ type, device, presenter, message, reply }: LateRequest): void {
    const other = presenter ? readText(message.device_id) : "";
    if (type === "set_name") this.#name(device, this.#findByName(message.name, message.code));
    else if (type === "enter_code" && reply.accepted) this.#name(device, this.#findByCode(message));
    else if (type === "answer_claim" && other && message.allow) {
      const identity = this.#findByName(message.name);
      this.#name(other, identity && { ...identity, by: "code" });
    } else if (type === "not_me" || (type === "remove_name" && other)) {
      const freed = type === "not_me" ? device : other;
      this.#named.set(freed, null);
      this.#disowned.add(freed);
    }
  }

  /**
   * Returns where a phone's ballots go, or undefined if its student has been deleted. `taken` has
   * the seats that other late phones get.
   */
  place(device: string, taken: Record<string, Seat>): LatePlace | undefined {
    const { _students = {}, _amendments } = this.#names;
    const _seats = { ...this.#names._seats, ...taken };
    const own = _seats[device];
    if (_amendments?.owners?.[device]) return { key: device };
    const identity = own && !this.#disowned.has(device) ? undefined : this.#identify(device);
    const id = identity?.id ?? (this.#disowned.has(device) ? undefined : own?.student);
    if (this.#list[id ?? ""]?.deleted) return undefined;
    const key = !own || (own.student === id && !own.late) ? device : PARKED + device;
    if (!id || _seats[key]) return { key };
    const seat: Seat = { student: id, by: identity?.by ?? own?.by ?? "name", answered: true };
    const hasPhone = Object.values(_seats).some(({ student, late }) => student === id && !late);
    if (hasPhone || key !== device) seat.left = 1;
    if (hasPhone && seat.by !== "code") seat.doubted = true;
    return identity && !_students[id] ? { key, seat, student: identity.student } : { key, seat };
  }

  #name(device: string, identity: Identity | undefined): void {
    if (identity) this.#named.set(device, identity);
  }

  #identify(device: string): Identity | undefined {
    if (this.#named.has(device)) return this.#named.get(device) ?? undefined;
    if (this.#names.codes_required) return undefined;
    // Only the run's own list says who had this phone on that day.
    const students = Object.entries(this.#names._students ?? {});
    const [id] = students.find(([, { devices }]) => devices?.includes(device)) ?? [];
    return this.#describe(id, "device");
  }

  #describe(id: string | undefined, by: Seat["by"]): Identity | undefined {
    const { name, deleted = false, into = null } = this.#list[id ?? ""] ?? {};
    if (!id || name === undefined) return undefined;
    const isMerged = !!into && into in (this.#names._students ?? {});
    return { id, by, student: { name, ...(deleted && { deleted }), ...(isMerged && { into }) } };
  }

  #findByCode({ code }: LateRequest["message"]): Identity | undefined {
    const typed = readText(code).normalize("NFKC").toUpperCase();
    const wanted = typed.replace(/[^A-Z\d]/g, "");
    const students = [this.#names._students ?? {}, this.#list].flatMap(Object.entries<Student>);
    return this.#describe(students.find(([, one]) => one.code === wanted)?.[0], "code");
  }

  #findByName(typed: unknown, code?: unknown): Identity | undefined {
    const name = cleanText(readText(typed), NAME_CHARS);
    const { _students = {}, _removed = [], _listed, codes_required } = this.#names;
    if (!name || _removed.map(normalizeName).includes(normalizeName(name))) return undefined;
    if (codes_required && code !== undefined) return undefined;
    const deleted = Object.entries(this.#list).find(
      ([id, one]) => one.deleted && (one.name ? hashName(one.name) : id) === hashName(name),
    );
    const known = matchName(_students, name) ?? matchName(this.#list, name) ?? deleted?.[0];
    if (known) return this.#describe(known, "name");
    const student: Student = { name };
    const isFree = Object.values(this.#list).every((one) => one.code !== code);
    if (_listed && isFree && /^[A-Z2-9]{6}$/.test(readText(code))) student.code = readText(code);
    if (_listed && Object.keys(_students).length) student.unlisted = true;
    return { id: findFreeId(this.#list, name), student, by: "new" };
  }
}

// Works out whose phone each late vote came from. A phone has confirmed each request, so none is
// refused here for what had happened before it.
//
// 1. A seat that the run has stays. Its phone's late votes are that student's, unless the phone has
//    said "Not me", or she has gone on with another.
// 2. A name that a student is using on another phone gives this one only the gaps in her answers.
// 3. A name that the teacher has removed gets no seat, and a deleted student no answer.

import {
  addHint,
  createStudent,
  isCode,
  isFresh,
  isSameStudent,
  listHints,
  matchCode,
} from "../rules/attending";
import type { Hints } from "../rules/attending";
import { NAME_CHARS } from "../rules/generated";
import { matchName } from "../rules/matching";
import { cleanText } from "../rules/questions";
import { PARKED, findFreeId, hashName, normalizeName, resolveMergedId } from "../rules/roll";
import type { StudentList } from "../rules/roll";
import { isVote, readText } from "./late-requests";
import type { DatedPoll, LateRequest } from "./late-requests";

/** The time for which one person has held a phone. */
export interface Stay {
  readonly device: string;
  /** Who that was, if anybody. */
  seat?: Seat | undefined;
  /** Only the run says so, and no late request. */
  isStored?: boolean;
  /** By poll, whether its late votes have left a ballot there. */
  readonly votes: Map<string, boolean>;
  /** She has gone on with another phone. */
  isOver?: boolean;
  /** It took a name that another phone was using. */
  isIntruder?: boolean;
}

/** Begins the key of late ballots that cannot stand under their device's (people/seats.py). */
export const PARKED_LATE = `${PARKED}late~`;

/** Follows the requests that name phones. */
export class SeatFinder {
  readonly #stays: Stay[] = [];
  /** By device, the stay that is not over. */
  readonly #current = new Map<string, Stay>();
  /** The names that the teacher has removed, normalized. */
  readonly #removed: Set<string>;
  /** Only the run's own list says who had a phone on that day. */
  readonly #hints: Hints;
  readonly #run: ArchivedRun;
  readonly #list: StudentList;
  /** The devices from which a request has come so far. */
  readonly #heard = new Set<string>();
  readonly #enrolled = new Set<string>();
  readonly #isModerated: boolean;
  /** The votes that an earlier addition may have stored, being no later than their poll's last. */
  readonly #maybeAdded: LateRequest[];

  /** `list` is the class's, which may be newer than the run's. */
  constructor(run: ArchivedRun, list: StudentList, requests: LateRequest[], isModerated: boolean) {
    const { _students, _seats = {}, _removed = [] } = run.names;
    this.#run = run;
    this.#list = { ..._students, ...list };
    this.#isModerated = isModerated;
    this.#removed = new Set(_removed.map(normalizeName));
    this.#hints = listHints(run.names);
    const polls: Record<string, DatedPoll> = run.polls;
    const getLastTime = ({ message }: LateRequest): number =>
      polls[readText(message.poll_id)]?._voted_at ?? 0;
    this.#maybeAdded = requests.filter((one) => isVote(one) && one.at <= getLastTime(one));
    for (const [device, seat] of Object.entries(_seats))
      Object.assign(this.#getStay(device), { seat: { ...seat }, isStored: true });
  }

  /** The class's list, with those whom the requests have added. */
  get list(): StudentList {
    return this.#list;
  }

  /** The stays that a request has named, or in which one has voted. */
  get stays(): Stay[] {
    return this.#stays.filter(({ isStored, votes }) => !isStored || votes.size > 0);
  }

  follow({ type, device, presenter, message, reply }: LateRequest): void {
    const other = presenter ? readText(message.device_id) : "";
    this.#heard.add(other || device);
    if (type === "set_name") this.#takeName(device, message);
    else if (type === "enter_code" && reply.accepted) this.#takeCode(device, message);
    else if (type === "attend") this.#recognise(device, message.take_over === true);
    else if (type === "not_me") this.#withdrawName(this.#getStay(device));
    else if (type === "answer_claim" && other && message.allow) this.#grantName(other, message);
    else if (type === "remove_name" && other) this.#removeName(this.#getStay(other));
  }

  /** Returns the student under whose name a device counts now. */
  findStudent(device: string): string | undefined {
    const id =
      this.#run.names._amendments?.owners?.[device] ?? this.#current.get(device)?.seat?.student;
    return id && resolveMergedId(this.#list, id);
  }

  /** Confirms the seat of a device that votes, and returns its stay. */
  noteVote(device: string, pollId: string, hasBallot: boolean): Stay {
    this.#recognise(device, false);
    const stay = this.#getStay(device);
    stay.votes.set(pollId, hasBallot);
    if (stay.seat) stay.seat.answered = true;
    return stay;
  }

  /** Returns the entry that the run gets for a student whom it lacks. */
  describeStudent(id: string): Student {
    const student = this.#list[id] as Student;
    if (this.#enrolled.has(id)) return student;
    const { name, into } = student;
    return { name, ...(into && this.#run.names._students?.[into] && { into }) };
  }

  #getStay(device: string): Stay {
    const stay = this.#current.get(device) ?? { device, votes: new Map() };
    if (!this.#current.has(device)) this.#stays.push(stay);
    this.#current.set(device, stay);
    return stay;
  }

  #hasBallots(stay: Stay): boolean {
    const { device, votes } = stay;
    const isFirst = this.#stays.find((one) => one.device === device) === stay;
    const isLeft = ([id, { _of }]: [string, Poll]): boolean =>
      !votes.has(id) &&
      !!_of?.[device] &&
      !this.#maybeAdded.some((one) => one.device === device && one.message.poll_id === id);
    return (
      [...votes.values()].includes(true) ||
      (isFirst && Object.entries(this.#run.polls).some(isLeft))
    );
  }

  /** Returns the other phones that have a student's name. */
  #listPhones(id: string, device: string): Stay[] {
    return [...this.#current.values()].filter(
      (one) => one.device !== device && one.seat?.student === id && !one.seat.left,
    );
  }

  /** Returns the other phones that a student is on. */
  #listHolders(id: string, device: string): Stay[] {
    return this.#listPhones(id, device).filter(({ isIntruder }) => !isIntruder);
  }

  /** Whether somebody has typed this student's name on another phone, or answered under it. */
  #isConfirmed(id: string, device: string): boolean {
    return [...this.#current.values()].some(({ device: other, seat, isStored, votes }) => {
      if (other === device || !seat || seat.left) return false;
      const isToday = !isStored || votes.size > 0 || isFresh(this.#run.names, seat);
      const isCertain = isToday && (seat.by !== "device" || seat.answered);
      return isCertain && isSameStudent(this.#list, seat.student, id);
    });
  }

  /** Whether a stay may become this student's. Only an earlier addition can have parked her there. */
  #canSeat({ device, isStored }: Stay, id: string | undefined): boolean {
    return !isStored || (!!id && this.#run.names._seats?.[PARKED_LATE + device]?.student === id);
  }

  #seat(device: string, student: string, by: Seat["by"], isIntruder = false): void {
    const stay = this.#getStay(device);
    const canSeat = this.#canSeat(stay, student);
    const isHers = !isIntruder && (canSeat || stay.seat?.student === student);
    if (isHers && by !== "device" && this.#run.names._listed)
      addHint(this.#hints, device, { student, by });
    // An earlier addition may have stored this seat, which made her earlier phones look like intruders.
    if (stay.isStored && stay.seat?.student === student && by === "code")
      for (const other of this.#listPhones(student, device))
        if (!other.isStored) this.#leave(other);
    if (!canSeat) return;
    for (const holder of isIntruder ? [] : this.#listHolders(student, device)) this.#leave(holder);
    if (stay.seat?.student !== student) this.#dropSeat(stay);
    const answered = by !== "device" && this.#hasBallots(stay);
    stay.seat = { student, by, ...(answered && { answered }) };
    stay.isIntruder = isIntruder;
  }

  /** Frees a phone. What was answered on it stays with its student. */
  #leave(stay: Stay): void {
    if (!stay.seat?.answered) {
      Object.assign(stay, { seat: undefined, isStored: false, isIntruder: false });
      return;
    }
    stay.isOver = true;
    this.#current.delete(stay.device);
  }

  /** Takes a stay's name, but leaves it its ballots. A name that it made up leaves the list. */
  #dropSeat(stay: Stay): void {
    const id = stay.seat?.by === "new" ? stay.seat.student : "";
    Object.assign(stay, { seat: undefined, isStored: false, isIntruder: false });
    if (this.#stays.every(({ seat }) => seat?.student !== id) && this.#enrolled.delete(id))
      delete this.#list[id];
  }

  #withdrawName(stay: Stay): void {
    this.#dropSeat(stay);
    this.#hints.delete(stay.device);
  }

  #removeName(stay: Stay): void {
    if (!stay.seat) return;
    // An earlier addition may have stored the name that this phone took after the removal.
    if (!stay.isStored) this.#removed.add(normalizeName(this.#list[stay.seat.student]?.name ?? ""));
    this.#withdrawName(stay);
  }

  #recognise(device: string, takesOver: boolean): void {
    const [stay, id] = [this.#getStay(device), this.#hints.get(device)];
    if (!id || this.#run.names.codes_required || (stay.seat && !stay.isStored)) return;
    const holders = takesOver ? [] : this.#listHolders(id, device);
    // A phone that has been silent may have got its seat only later.
    if (holders.every((one) => !this.#heard.has(one.device)))
      this.#seat(device, id, "device", holders.length > 0);
  }

  #takeCode(device: string, { code }: LateRequest["message"]): void {
    const typed = readText(code);
    const id = matchCode(this.#run.names._students ?? {}, typed) ?? matchCode(this.#list, typed);
    if (!id) return;
    for (const { device: holder, seat } of this.#listHolders(id, device))
      if (seat?.by === "name") this.#hints.delete(holder);
    this.#seat(device, id, "code");
  }

  /** Returns the student who has just this name, or had it before she was renamed or deleted. */
  #findExactly(name: string): string | undefined {
    const [wanted, hash] = [normalizeName(name), hashName(name)];
    const find = (list: StudentList): string | undefined =>
      Object.entries(list).find(([, one]) => normalizeName(one.name) === wanted)?.[0];
    const erased = this.#list[hash]?.deleted && !this.#list[hash].name ? hash : undefined;
    return find(this.#run.names._students ?? {}) ?? find(this.#list) ?? erased;
  }

  /**
   * Returns the listed student whose name this is in another spelling, if she is not taken. The
   * phones may not have known of a seat that the run has. If they did, a phone that `asks` was
   * offered that name, and a namesake has then sent her own again without asking.
   */
  #findAlike(name: string, device: string, asks: boolean): string | undefined {
    const { _listed, _students = {} } = this.#run.names;
    const id = _listed && (matchName(this.#list, name) ?? matchName(_students, name));
    if (!id || this.#removed.has(normalizeName(this.#list[id]?.name ?? ""))) return undefined;
    const mayBeUnknown = asks && this.#listHolders(id, device).some(({ isStored }) => isStored);
    return this.#isConfirmed(id, device) && !mayBeUnknown ? undefined : id;
  }

  /** Returns the run's roll with the students and seats that it would have by now. */
  #viewRoll(): Names {
    const { names } = this.#run;
    const enrolled = [...this.#enrolled].map((id) => [id, this.#list[id] as Student] as const);
    const seats = [...this.#current].flatMap(([device, { seat }]) =>
      seat ? [[device, seat] as const] : [],
    );
    const _students = { ...names._students, ...Object.fromEntries(enrolled) };
    return { ...names, _students, _seats: Object.fromEntries(seats) };
  }

  #enrol(student: Student): string {
    const id = findFreeId(this.#list, student.name);
    this.#list[id] = student;
    this.#enrolled.add(id);
    return id;
  }

  #takeName(device: string, { name: typed, code = null, ask }: LateRequest["message"]): void {
    const name = cleanText(readText(typed), NAME_CHARS);
    if (!name || (code !== null && !isCode(code))) return;
    if (this.#run.names.codes_required || this.#removed.has(normalizeName(name))) return;
    const id = this.#findExactly(name) ?? this.#findAlike(name, device, ask === true);
    if (id) this.#seat(device, id, "name", this.#isConfirmed(id, device));
    else if (this.#canSeat(this.#getStay(device), undefined)) {
      const wish = { name, code: code ?? undefined };
      const run = { ...this.#run, names: this.#viewRoll() };
      const student = createStudent(run, this.#list, wish, this.#isModerated);
      this.#seat(device, this.#enrol(student), "new");
    }
  }

  #grantName(device: string, { name: claimed, ballots }: LateRequest["message"]): void {
    const name = cleanText(readText(claimed), NAME_CHARS);
    if (!name) return;
    const stay = this.#getStay(device);
    if (stay.seat?.student !== this.#findExactly(name)) this.#dropSeat(stay);
    const id = this.#findExactly(name) ?? this.#enrol({ name });
    if (this.#enrolled.has(id)) delete this.#list[id]?.unapproved;
    for (const holder of this.#listHolders(id, device)) {
      this.#hints.delete(holder.device);
      if (ballots !== false) continue;
      // A stranger has seen the code.
      if (holder.seat?.by === "new" && this.#enrolled.has(id)) delete this.#list[id]?.code;
      Object.assign(holder, { seat: undefined, isStored: false });
    }
    this.#removed.delete(normalizeName(name));
    this.#seat(device, id, "code");
  }
}

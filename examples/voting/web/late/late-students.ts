// Finds whose each late vote is. A vote in a named poll says so itself. Any other is of the student
// whom its phone had last named, or else of the one whom the run has on that phone, or else of the one
// whom it named next.

import { NAME_CHARS } from "../rules/generated";
import { matchName } from "../rules/matching";
import { countRevealedAnswers, hasOtherPhone } from "../rules/phones";
import { cleanText } from "../rules/questions";
import { findFreeId, hashName, isOwned, normalizeName, resolveMergedId } from "../rules/roll";
import type { StudentList } from "../rules/roll";
import { PARKED_LATE, getDevice, listStudentKeys } from "../merge/place-ballots";
import type { BallotOrigin } from "../merge/place-ballots";
import { isVote, readText } from "./late-requests";
import type { LateRequest } from "./late-requests";

/** A phone in the hands of one student, or of somebody without a name. */
export interface Holder extends BallotOrigin {
  /** Only the phone's own word says that it was this student's. */
  isUnproven: boolean;
  /** In a class with its teacher, the name would have waited for her (people/attending.py). */
  needsConsent?: boolean;
}

/** A request that gives a phone a name or takes it away, or the first vote under a name. */
interface Naming {
  request: LateRequest;
  device: string;
  student: string | undefined;
  /** The phone had her personal code, or the teacher's consent. */
  isProven?: boolean;
}

const DIGIT = /\p{Nd}/u;

const isCode = (value: unknown): boolean => /^[A-Z2-9]{6}$/.test(readText(value));

/** Returns a digit of any script in ASCII. Unicode has each script's ten in a row. */
function readDigit(digit: string): string {
  let value = 0;
  while (DIGIT.test(String.fromCodePoint((digit.codePointAt(0) ?? 0) - value - 1))) value++;
  return String(value % 10);
}

/** Returns the id of the student whose personal code has been typed. */
function matchCode(list: StudentList, typed: string): string | undefined {
  const signs = typed.normalize("NFKC").replace(/[^\p{L}\p{N}]/gu, "");
  const wanted = signs.toUpperCase().replace(/\p{Nd}/gu, readDigit);
  return Object.keys(list).find((id) => list[id]?.code === wanted);
}

const findByName = (list: StudentList, name: string): string | undefined =>
  Object.keys(list).find((id) => normalizeName(list[id]?.name ?? "") === normalizeName(name));

export class StudentFinder {
  /** The class's list, with those whom the requests have added. */
  readonly list: StudentList;
  readonly #run: ArchivedRun;
  readonly #requests: LateRequest[];
  readonly #isModerated: boolean;
  readonly #enrolled = new Set<string>();
  readonly #namings: Naming[] = [];
  readonly #holders = new Map<string, Holder>();

  /** `list` is the class's, which may be newer than the run's. */
  constructor(run: ArchivedRun, list: StudentList, requests: LateRequest[], isModerated: boolean) {
    this.list = { ...run.names._students, ...list };
    [this.#run, this.#requests, this.#isModerated] = [run, requests, isModerated];
    for (const request of requests) {
      const naming = this.#readNaming(request);
      if (naming) this.#namings.push(naming);
    }
  }

  /** Returns who sent a vote, or undefined if she has been deleted or shut out. */
  findHolder(vote: LateRequest): Holder | undefined {
    const { device } = vote;
    if (this.#run.names._shut_out?.[device]) return undefined;
    const own = this.#namings.filter((one) => one.device === device);
    const next = own.filter(({ request }) => this.#follows(request, vote));
    const [last, removal] = [own[own.length - next.length - 1], next[0]];
    const { _seats } = this.#run.names;
    const lastNamed = last ? last.student : _seats?.[device]?.student;
    const named = last && this.#hasMovedOn(last, vote) ? undefined : lastNamed;
    // When the teacher removes a name, the phone keeps its answers for its next one.
    const isRemoved = removal?.request.type === "remove_name" || this.#isRemoved(named, last);
    // A name that was sent to be offered similar ones is followed by the one that she has chosen.
    const isKept = ({ student, request }: Naming, at: number): boolean => {
      const then = next[at + 1]?.request.type;
      return !!student && then !== "remove_name" && !(request.message.ask && then === "set_name");
    };
    const student = (isRemoved ? undefined : named) ?? next.find(isKept)?.student;
    if (student) return this.#getHolder(device, student);
    const hinted = own.length > 0 || isRemoved ? undefined : this.#recognise(device);
    if (hinted) return this.#getHolder(device, hinted);
    return { device: _seats?.[device] ? PARKED_LATE + device : device, isUnproven: false };
  }

  /** Whether a vote's phone had no name yet, as far as is known. */
  wasNameless(vote: LateRequest): boolean {
    const { device, message } = vote;
    const isNamed = (one: Naming): boolean =>
      one.device === device && this.#follows(vote, one.request);
    return !message.student && !this.#run.names._seats?.[device] && !this.#namings.some(isNamed);
  }

  /** Returns who was on each phone in the end, if an undecided request says so. */
  listNamed(): Holder[] {
    const last = new Map(this.#namings.map((one) => [one.device, one]));
    return [...last.values()].flatMap((naming) => {
      const { request, device, student } = naming;
      if (!student || request.isDecided || this.#isRemoved(student, naming)) return [];
      return this.#getHolder(device, student) ?? [];
    });
  }

  /** Returns the entry that the run gets for a student whom it lacks. */
  describeStudent(id: string): Student {
    const student = this.list[id] as Student;
    if (this.#enrolled.has(id)) return student;
    const { name, into } = student;
    return { name, ...(into && this.#run.names._students?.[into] && { into }) };
  }

  /** Whether a naming's student had gone on with another phone when its own voted without a name. */
  #hasMovedOn({ device, student, request }: Naming, vote: LateRequest): boolean {
    const isMove = (one: Naming): boolean =>
      !!one.isProven &&
      one.student === student &&
      one.device !== device &&
      this.#follows(one.request, request) &&
      this.#follows(vote, one.request);
    return !vote.message.student && this.#namings.some(isMove);
  }

  /** Whether the teacher has removed a student's name on the laptop, and not given it back. */
  #isRemoved(student = "", naming: Naming | undefined): boolean {
    const name = normalizeName(this.list[student]?.name ?? "");
    const isHers = (removed: string): boolean => normalizeName(removed) === name;
    return !naming?.isProven && !!this.#run.names._removed?.some(isHers);
  }

  #follows(one: LateRequest, other: LateRequest): boolean {
    if (one.at !== other.at) return one.at > other.at;
    return this.#requests.indexOf(one) > this.#requests.indexOf(other);
  }

  #getHolder(device: string, student: string): Holder | undefined {
    if (this.list[resolveMergedId(this.list, student)]?.deleted) return undefined;
    if (this.#run.names._shut_out?.[device]) return undefined;
    const known = this.#holders.get(`${device} ${student}`);
    if (known) return known;
    const { names } = this.#run;
    const isOwn = (one: Naming): boolean => one.device === device && one.student === student;
    const later = this.#namings.slice(this.#namings.map(isOwn).lastIndexOf(true) + 1);
    const isLeft = later.some((one) =>
      one.device === device ? one.student : one.student === student && one.isProven,
    );
    let by: Seat["by"] = this.#enrolled.has(student) ? "new" : "name";
    if (this.#findHinted(device) === student) by = "device";
    if (this.#namings.some((one) => isOwn(one) && one.isProven)) by = "code";
    const isKnown = listStudentKeys(names, student).some((key) => getDevice(key) === device);
    const seat: Seat = { student, by, ...(isLeft && { left: 1 }) };
    if (names._sitting) seat.sitting = names._sitting;
    const isUnproven = !isKnown && (by === "name" || by === "new");
    const requests = this.#namings.filter(isOwn).map(({ request }) => request);
    const isInDoubt =
      requests.some(({ reply }) => reply.waits) ||
      (isUnproven && hasOtherPhone(names, student, device)) ||
      (!isOwned(names, device) && countRevealedAnswers(this.#run.polls, device) > 0);
    const needsConsent = isInDoubt && !isKnown && !requests.some(({ presenter }) => presenter);
    const holder = { device, seat, isUnproven, needsConsent };
    this.#holders.set(`${device} ${student}`, holder);
    return holder;
  }

  /** Returns the student as whom a device is recognised. Only the run's list knows that day's. */
  #findHinted(device: string): string | undefined {
    const { _students = {}, codes_required } = this.#run.names;
    if (codes_required) return undefined;
    return Object.keys(_students).find((id) => _students[id]?.devices?.includes(device));
  }

  /** Returns the student whom a nameless device gets by itself: not one who is on another. */
  #recognise(device: string): string | undefined {
    const id = this.#findHinted(device);
    return id && !this.#isOnOtherPhone(id, device) ? id : undefined;
  }

  #readNaming(request: LateRequest): Naming | undefined {
    const { type, presenter, message, reply } = request;
    const device = presenter && !isVote(request) ? readText(message.device_id) : request.device;
    if (type === (presenter ? "remove_name" : "not_me"))
      return { request, device, student: undefined };
    const last = this.#namings.findLast((one) => one.device === device);
    if (isVote(request)) {
      const student = this.#readVoter(request);
      return student && student !== last?.student ? { request, device, student } : undefined;
    }
    const { _students = {}, codes_required } = this.#run.names;
    const typed = readText(message.code);
    let student: string | undefined;
    if (presenter) {
      if (type === "answer_claim" && message.allow) student = this.#findOrEnrol(message, device);
    } else if (type === "enter_code" && reply.accepted)
      student = matchCode(_students, typed) ?? matchCode(this.list, typed);
    else if (type === "set_name" && !codes_required) student = this.#findOrEnrol(message, device);
    else if (type === "attend" && !last) student = this.#recognise(device);
    // Up to 1.4, the code came with the name.
    if (!presenter && type === "set_name") this.#giveCode(student, typed);
    if (!presenter && type === "set_code") this.#giveCode(last?.student, typed);
    const isProven = presenter || type === "enter_code";
    return student ? { request, device, student, isProven } : undefined;
  }

  /** Gives a student whom the requests have added the code that her phone has drawn. */
  #giveCode(id: string | undefined, code: string): void {
    const student = id && this.#enrolled.has(id) ? this.list[id] : undefined;
    if (student && this.#run.name && isCode(code) && !matchCode(this.list, code))
      student.code ??= code;
  }

  /** Returns the student whom a vote names. */
  #readVoter({ message, device }: LateRequest): string | undefined {
    const { id, name } = Object(message.student) as Record<string, unknown>;
    if (Object.keys(this.list).includes(readText(id))) return readText(id);
    return this.#findOrEnrol({ name, ask: true }, device);
  }

  #findOrEnrol({ name: typed, ask }: LateRequest["message"], device: string): string | undefined {
    const name = cleanText(readText(typed), NAME_CHARS);
    if (!name) return undefined;
    const { _students = {}, _listed } = this.#run.names;
    const hash = hashName(name);
    const erased = this.list[hash]?.deleted && !this.list[hash].name ? hash : undefined;
    const exact = findByName(_students, name) ?? findByName(this.list, name) ?? erased;
    if (exact) return exact;
    // A phone that `ask`s has been offered a similar name, and a namesake has then sent hers again.
    const alike = _listed && matchName(this.list, name);
    if (alike && (ask === true || !this.#isOnOtherPhone(alike, device))) return alike;
    const id = findFreeId(this.list, name);
    this.list[id] = this.#createStudent(name);
    this.#enrolled.add(id);
    return id;
  }

  #isOnOtherPhone(student: string, device: string): boolean {
    const named = this.#namings.flatMap((one) => (one.student === student ? one.device : []));
    return [...listStudentKeys(this.#run.names, student), ...named].some((one) => one !== device);
  }

  /** Returns the entry for a name that the list lacks, as people/attending.py makes it. */
  #createStudent(name: string): Student {
    const { date, names } = this.#run;
    const { _listed, _seats = {}, _students = {} } = names;
    const newcomers = new Set(
      Object.values(_seats).flatMap(({ student, by }) => (by === "new" ? student : [])),
    );
    const hasListed = Object.entries(_students).some(
      ([id, { deleted }]) => !deleted && !newcomers.has(id),
    );
    return {
      name,
      ...(this.#isModerated && { unapproved: true }),
      ...(_listed && hasListed && { unlisted: true }),
      ...(_listed && date && { enrolled: date }),
    };
  }
}

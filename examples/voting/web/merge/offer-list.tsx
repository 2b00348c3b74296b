// The list of what can be added, with a tick for each thing and for each group.

import type { Signal } from "@preact/signals";
import type { VNode } from "preact";
import { useMemo, useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { formatDate } from "../classes/runs";
import { formatTitle } from "../model/lessons";
import { SHORT_LIST, useSearch } from "../ui/search";
import type { Offer, Relation } from "../formats/collection";

type Ticks = Signal<ReadonlySet<Offer>>;

interface Group {
  id: string;
  name: string;
  offers: Offer[];
}

const RELATIONS: Relation[] = ["new", "newer", "both", "older", "deleted", "busy", "corrected"];

const getGroupId = ({ kind, className }: Offer): string =>
  kind === "lesson" ? "" : `class ${className}`;

const getRank = ({ date }: Offer): number => (date === undefined ? -1 : (date ?? 0));

/** Returns the lessons, and then each class with its results by date. */
function groupOffers(offers: Offer[]): Group[] {
  const groups = new Map<string, Group>();
  for (const offer of offers) {
    const id = getGroupId(offer);
    const name = id ? offer.className || t("classWithoutName") : t("addLessons");
    const group = groups.get(id) ?? { id, name, offers: [] };
    group.offers.push(offer);
    groups.set(id, group);
  }
  for (const group of groups.values()) group.offers.sort((a, b) => getRank(a) - getRank(b));
  return [...groups.values()].sort((a, b) => a.id.localeCompare(b.id, [], { numeric: true }));
}

/** Returns the classes that are added because results of theirs are ticked. */
function listImpliedClasses(offers: Offer[], ticked: ReadonlySet<Offer>): Offer[] {
  const needed = new Set([...ticked].filter(({ kind }) => kind === "run").map(getGroupId));
  return offers.filter(
    (one) => one.kind === "class" && one.relation !== "busy" && needed.has(getGroupId(one)),
  );
}

/** Returns what is ticked, with the classes that come along. */
export const completeChoice = (offers: Offer[], ticked: ReadonlySet<Offer>): Set<Offer> =>
  new Set([...ticked, ...listImpliedClasses(offers, ticked)]);

function setTicks(ticks: Ticks, offers: Offer[], on: boolean): void {
  const now = new Set(ticks.value);
  for (const offer of offers) {
    if (on) now.add(offer);
    else now.delete(offer);
  }
  ticks.value = now;
}

const getTitle = ({ kind, title }: Offer): string =>
  kind === "class" ? t("addClassList") : formatTitle(title);

const listFacts = ({ date, students, questions, correction }: Offer): string[] =>
  [
    date === undefined ? "" : formatDate(date),
    correction ? t("addQuestionNumber", correction.number) : "",
    students === undefined ? "" : t("runStudents", students),
    questions === undefined ? "" : t("runQuestions", questions),
  ].filter(Boolean);

export function OfferList({ offers, ticks }: { offers: Offer[]; ticks: Ticks }): VNode {
  // Formatting a thousand dates at every tick would be felt.
  const texts = useMemo(
    () => new Map(offers.map((one) => [one, listFacts(one).join(" · ")])),
    [offers],
  );
  const [search, found] = useSearch(
    t("findRun"),
    offers,
    (one) => `${one.title} ${one.className} ${texts.get(one)}`,
  );
  const implied = new Set(listImpliedClasses(offers, ticks.value));
  const drawRow = (offer: Offer): VNode => (
    <OfferRow
      key={offer}
      offer={offer}
      facts={texts.get(offer) ?? ""}
      isImplied={implied.has(offer)}
      ticks={ticks}
    />
  );
  return (
    <>
      {search}
      {groupOffers(found).map((group) => (
        <OfferGroup key={group.id} group={group} ticks={ticks} drawRow={drawRow} />
      ))}
    </>
  );
}

interface GroupProps {
  group: Group;
  ticks: Ticks;
  drawRow: (offer: Offer) => VNode;
}

/** Whether a row may delete students, change marks or name a clash, and so is never folded away. */
const needsReading = ({ kind, clashes = [] }: Offer): boolean =>
  kind === "class" || kind === "correction" || clashes.length > 0;

/** Draws a group. A long one is folded, so that a keyboard soon reaches the next. */
function OfferGroup({ group: { name, offers }, ticks, drawRow }: GroupProps): VNode {
  const [isOpen, setOpen] = useState(false);
  const free = offers.filter(({ relation }) => relation !== "busy");
  const ticked = completeChoice(offers, ticks.value);
  const count = free.filter((one) => ticked.has(one)).length;
  const isLong = offers.length > SHORT_LIST;
  const shown = offers.filter((one) => !isLong || needsReading(one));
  const folded = offers.filter((one) => isLong && !needsReading(one));
  return (
    <div class="offers" role="group" aria-label={name} data-testid="offer-group">
      <label class="switch">
        <input
          type="checkbox"
          data-testid="tick-group"
          checked={count > 0 && count === free.length}
          indeterminate={count > 0 && count < free.length}
          disabled={free.length === 0}
          onChange={(event) => setTicks(ticks, free, event.currentTarget.checked)}
        />
        <b>
          <bdi>{name}</bdi>
        </b>
        <span class="soft small">{t("addTicked", count, offers.length)}</span>
      </label>
      {shown.length > 0 && <ul>{shown.map(drawRow)}</ul>}
      {folded.length > 0 && (
        <details open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
          <summary class="small">
            {t(folded[0]?.kind === "run" ? "addRuns" : "addLessons")} · {countRelations(folded)}
          </summary>
          {isOpen && <ul>{folded.map(drawRow)}</ul>}
        </details>
      )}
    </div>
  );
}

const countRelations = (offers: Offer[]): string =>
  RELATIONS.flatMap((relation) => {
    const { length } = offers.filter((one) => one.relation === relation);
    return length > 0 ? t("addCount", t(`relation_${relation}`), length) : [];
  }).join(" · ");

/** Says what adding would do, where the relation's name does not. */
function describeEffect({ kind, relation, clashes, correction }: Offer): string {
  if (correction) return t(correction.isDoubtful ? "addMayNotFit" : "addMarksAgain");
  if (clashes && relation === "both")
    return clashes.length > 0 ? t("addClashes", clashes.join(", ")) : t("addJoins");
  if (relation === "newer") return t(kind === "lesson" ? "addReplaces" : "addJoins");
  if (relation === "both" || relation === "older") return t("addBeside");
  return relation === "busy" ? t("addEndFirst") : "";
}

interface RowProps {
  offer: Offer;
  facts: string;
  isImplied: boolean;
  ticks: Ticks;
}

function OfferRow({ offer, facts, isImplied, ticks }: RowProps): VNode {
  const { kind, relation, listChanges } = offer;
  const notes = [facts, isImplied ? t("addWithResults") : describeEffect(offer)];
  return (
    <li data-testid="offer" data-kind={kind} data-relation={relation}>
      <label class="switch">
        <input
          type="checkbox"
          checked={isImplied || ticks.value.has(offer)}
          disabled={isImplied || relation === "busy"}
          onChange={(event) => setTicks(ticks, [offer], event.currentTarget.checked)}
        />
        <span>
          <bdi>{getTitle(offer)}</bdi> <span class="remark">{t(`relation_${relation}`)}</span>{" "}
          <span class="soft small">{notes.filter(Boolean).join(" · ")}</span>
        </span>
      </label>
      {listChanges && <ListChanges {...listChanges} />}
    </li>
  );
}

const isolate = (name: string): string => `\u2068${name}\u2069`;

/** Counts a list's changes. The names are drawn only on request, since the class may be looking. */
function ListChanges({ added, renamed, deleted }: Required<Offer>["listChanges"]): VNode | null {
  const [isOpen, setOpen] = useState(false);
  const changes = [
    { label: t("addNewStudents"), names: added.map(isolate) },
    {
      label: t("addRenamedStudents"),
      names: renamed.map(([from, to]) => t("addRenaming", isolate(from), isolate(to))),
    },
    { label: t("addDeletedStudents"), names: deleted.map(isolate) },
  ].filter(({ names }) => names.length > 0);
  if (changes.length === 0) return null;
  const counts = changes.map(({ label, names }) => t("addCount", label, names.length));
  return (
    <details class="small" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary data-testid="list-changes">{[...counts, t("addShowNames")].join(" · ")}</summary>
      {isOpen && changes.map(({ label, names }) => <p>{t("addCount", label, names.join(", "))}</p>)}
    </details>
  );
}

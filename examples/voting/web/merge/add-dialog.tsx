// The dialog "Add from another laptop". It follows a job from reading to what was added.

import { useSignal } from "@preact/signals";
import type { ComponentChildren, VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { t } from "/lib/words.js";
import { describeFindings } from "./add-job";
import type { AddJob, AddStep, Findings } from "./add-job";
import { addChosen, closeJob, isFromFiles, nameSources, shownJob } from "./adding";
import type { Offer } from "../formats/collection";
import { completeChoice, OfferList } from "./offer-list";

const KINDS = [
  ["lesson", "addLessons"],
  ["class", "addClasses"],
  ["run", "addRuns"],
  ["correction", "addCorrections"],
] as const;

/** Returns how many there are of each kind, such as "Lessons: 2 · Results: 5". */
const countKinds = (offers: Offer[]): string =>
  KINDS.flatMap(([kind, word]) => {
    const { length } = offers.filter((one) => one.kind === kind);
    return length > 0 ? t("addCount", t(word), length) : [];
  }).join(" · ");

export const AddDialog = (): VNode | null =>
  shownJob.value ? <JobDialog key={shownJob.value} job={shownJob.value} /> : null;

function JobDialog({ job }: { job: AddJob }): VNode {
  const element = useRef<HTMLDialogElement>(null);
  const step = job.step.value;
  useLayoutEffect(() => element.current?.showModal(), []);
  // A screen reader then reads what the new step says, and no key presses a button by mistake.
  useLayoutEffect(() => element.current?.querySelector<HTMLElement>(".add-said")?.focus(), [step]);

  /** Stops the adding and says so, or else closes the dialog. */
  function leave(event: Event): void {
    event.preventDefault();
    if (step.name === "adding") job.end();
    else element.current?.close();
  }

  return (
    <dialog
      class="panel add-dialog"
      data-testid="add-dialog"
      data-step={step.name}
      aria-labelledby="add-title"
      ref={element}
      onCancel={leave}
      onClose={() => closeJob(job)}
    >
      <header>
        <h2 id="add-title">{t(isFromFiles(job) ? "addFromLaptop" : "addFromSetAside")}</h2>
        <p class="soft small clamped">{nameSources(job)}</p>
      </header>
      {step.name === "choosing" ? (
        <Choice job={job} findings={step.findings} onLeave={leave} />
      ) : (
        <Report key={step.name} job={job} step={step} onLeave={leave} />
      )}
    </dialog>
  );
}

const Said = ({ children }: { children: ComponentChildren }): VNode => (
  <div class="add-said" data-testid="add-said" tabIndex={-1}>
    {children}
  </div>
);

const ProblemList = ({ problems }: { problems: string[] }): VNode | null =>
  problems.length === 0 ? null : (
    <ul class="problem scroller" data-testid="add-problems" tabIndex={0}>
      {problems.map((one) => (
        <li>
          <bdi>{one}</bdi>
        </li>
      ))}
    </ul>
  );

interface LeaveProps {
  onLeave: (event: Event) => void;
}

const LeaveButton = ({ word, onLeave }: LeaveProps & { word: "cancel" | "close" }): VNode => (
  <button type="button" class="plain" data-testid="leave-adding" onClick={onLeave}>
    {t(word)}
  </button>
);

function Choice(props: LeaveProps & { job: AddJob; findings: Findings }): VNode {
  const { offers, problems } = props.findings;
  const ticks = useSignal<ReadonlySet<Offer>>(new Set(offers.filter(({ ticked }) => ticked)));
  const chosen = completeChoice(offers, ticks.value);
  const isEmpty = offers.length === 0;
  return (
    <>
      <div class="add-body scroller" data-listing={isEmpty ? undefined : ""}>
        <Said>
          <p>{describeFindings(props.findings)}</p>
          {problems.length > 0 && <p>{t("addLeftOut")}</p>}
          <ProblemList problems={problems} />
        </Said>
        <OfferList offers={offers} ticks={ticks} />
      </div>
      <footer class="row">
        <span class="soft small" role="status">
          {countKinds([...chosen])}
        </span>
        <LeaveButton word={isEmpty ? "close" : "cancel"} onLeave={props.onLeave} />
        {!isEmpty && (
          <button
            type="button"
            class="primary"
            data-testid="add-ticked"
            disabled={chosen.size === 0}
            onClick={() => void addChosen(props.job, chosen)}
          >
            {t("addTickedNow")}
          </button>
        )}
      </footer>
    </>
  );
}

type ReportedStep = Exclude<AddStep, { name: "choosing" }>;

function describeStep(step: ReportedStep): string {
  if (step.name !== "added") return t(`addStep_${step.name}`);
  const { tried, added } = step;
  return added < tried.length
    ? t("addDonePartly", added, tried.length)
    : t("addDone", countKinds(tried));
}

function Report({ job, step, onLeave }: LeaveProps & { job: AddJob; step: ReportedStep }): VNode {
  const problems = "problems" in step ? step.problems : undefined;
  const canGoOn = step.name === "stopped" || (step.name === "added" && step.problems.length > 0);
  return (
    <>
      <div class="add-body scroller">
        <Said>
          <p>{describeStep(step)}</p>
          <ProblemList problems={problems ?? []} />
          {canGoOn && <p>{t(isFromFiles(job) ? "addDropAgain" : "addOpenAgain")}</p>}
        </Said>
        {!problems && (
          <progress aria-label={describeStep(step)} value={job.percent.value} max={100} />
        )}
      </div>
      <footer class="row">
        <LeaveButton word={problems ? "close" : "cancel"} onLeave={onLeave} />
      </footer>
    </>
  );
}

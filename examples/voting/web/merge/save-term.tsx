// The dialog that saves a finished term as a file, and then takes it out.

import { useSignal } from "@preact/signals";
import type { Signal } from "@preact/signals";
import type { VNode } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { save } from "/ftweb/files.js";
import { explain, t } from "/lib/words.js";
import { pastRuns } from "../classes/class-store";
import { state } from "../model/server";
import { sanitizeFileName } from "../results/file-names";
import { Button } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import type { Collection, ReportProgress } from "../formats/collection";
import { writeCollectionFile } from "../formats/files";
import { checkSavedFile, collectTerm, listOwnLessons, takeOutTerm } from "./taking-out";
import type { TermChoice } from "./taking-out";

interface SavedTerm {
  choice: TermChoice;
  term: Collection;
  file: Blob;
  name: string;
}

type Step = { name: "choosing" } | { name: "saved" | "checked" | "out"; saved: SavedTerm };

export const SaveTermButton = (): VNode => (
  <Button class="quiet" data-testid="save-term" onPress={() => void showDialog(<SaveTerm />)}>
    {t("saveTerm")}
  </Button>
);

const listNames = ({ classes }: Collection): string => classes.map(({ name }) => name).join(", ");

async function writeTerm(choice: TermChoice, report: ReportProgress): Promise<Step> {
  const term = await collectTerm(choice, (done) => report(done * 0.2));
  const file = await writeCollectionFile("term", term, (done) => report(0.2 + done * 0.8));
  const date = new Date().toLocaleDateString("sv");
  const name = `${sanitizeFileName(listNames(term))} ${date}.ftweb-term`.trim();
  report(1); // it throws if she has cancelled
  save(file, name);
  return { name: "saved", saved: { choice, term, file, name } };
}

function SaveTerm(): VNode {
  const step = useSignal<Step>({ name: "choosing" });
  const choice = useSignal<TermChoice>({ classIds: [], withLessons: false });
  const [percent, problem] = [useSignal<number | undefined>(undefined), useSignal("")];
  const [running, status] = [
    useRef<AbortController | undefined>(undefined),
    useRef<HTMLDivElement>(null),
  ];
  useEffect(() => () => running.current?.abort(), []);

  function stop(): void {
    running.current?.abort();
    percent.value = undefined;
  }

  /** Does the work that leads to the next step. Cancelling, or closing the dialog, ends it. */
  async function advance(work: (report: ReportProgress) => Promise<Step>): Promise<void> {
    const { signal } = (running.current = new AbortController());
    [percent.value, problem.value] = [0, ""];
    status.current?.focus(); // the control that had the focus is about to go
    try {
      const next = await work((done) => {
        if (signal.aborted) throw new Error("Cancelled");
        percent.value = Math.floor(done * 100);
      });
      if (!signal.aborted) step.value = next;
    } catch (error) {
      if (!signal.aborted) problem.value = explain(error);
    }
    if (!signal.aborted) percent.value = undefined;
  }

  const now = step.value;
  return (
    <div
      class="dialog-text save-term"
      data-testid="term-dialog"
      data-step={now.name}
      tabIndex={-1}
      ref={status}
    >
      <h2>{t("saveTerm")}</h2>
      {percent.value !== undefined ? (
        <div class="row">
          <progress aria-label={t("saveTerm")} max={100} value={percent.value} />
          <Button data-testid="stop-term" onPress={stop}>
            {t("cancel")}
          </Button>
        </div>
      ) : now.name === "choosing" ? (
        <ClassChoice
          choice={choice}
          onSave={() => advance((report) => writeTerm(choice.value, report))}
        />
      ) : (
        <TakingOut step={now} advance={advance} />
      )}
      <p class="problem" role="alert" data-testid="term-problem">
        {problem.value}
      </p>
    </div>
  );
}

const countRuns = (id: string): number =>
  pastRuns.value.filter(({ class_id }) => class_id === id).length;

function ClassChoice({
  choice,
  onSave,
}: {
  choice: Signal<TermChoice>;
  onSave: () => unknown;
}): VNode {
  const [{ classIds, withLessons }, { _classes, run }] = [choice.value, state.value];
  const classes = Object.entries(_classes).sort(([, a], [, b]) =>
    a.name.localeCompare(b.name, undefined, { numeric: true }),
  );
  function toggle(id: string): void {
    const toggled = classIds.includes(id)
      ? classIds.filter((one) => one !== id)
      : [...classIds, id];
    choice.value = { classIds: toggled, withLessons };
  }
  if (classes.length === 0) return <p>{t("termNoClasses")}</p>;
  return (
    <>
      <div role="group" aria-labelledby="term-classes">
        <p id="term-classes">{t("termChoose")}</p>
        {classes.map(([id, { name }]) => (
          <label key={id} class="switch">
            <input
              type="checkbox"
              data-testid="term-class"
              value={name}
              checked={classIds.includes(id)}
              disabled={id === run._class && !classIds.includes(id)}
              onChange={() => toggle(id)}
            />
            <bdi>{name}</bdi>
            <span class="soft small">
              {id === run._class ? t("termEndFirst") : t("termRuns", countRuns(id))}
            </span>
          </label>
        ))}
      </div>
      <label class="switch">
        <input
          type="checkbox"
          data-testid="term-lessons"
          checked={withLessons}
          onChange={() => (choice.value = { classIds, withLessons: !withLessons })}
        />
        {t("termWithLessons", listOwnLessons(state.value, classIds).length)}
      </label>
      <p>{t("termPrivate")}</p>
      <Button
        class="primary"
        data-testid="save-term-file"
        disabled={classIds.length === 0}
        onPress={onSave}
      >
        {t("saveLessonFile")}
      </Button>
    </>
  );
}

interface TakingOutProps {
  step: Exclude<Step, { name: "choosing" }>;
  advance: (work: (report: ReportProgress) => Promise<Step>) => Promise<void>;
}

function TakingOut({ step: { name, saved }, advance }: TakingOutProps): VNode {
  const { choice, term, file } = saved;
  const [fileName, names] = [saved.name, listNames(term)].map((one) => `\u2068${one}\u2069`) as [
    string,
    string,
  ];
  function check({ currentTarget: input }: { currentTarget: HTMLInputElement }): void {
    const picked = input.files?.[0];
    if (!picked) return;
    void advance(async (report) => {
      await checkSavedFile(picked, file, report);
      return { name: "checked", saved };
    });
  }
  const takeOut = (): Promise<void> =>
    advance(async (report) => {
      await takeOutTerm(choice, term, report);
      return { name: "out", saved };
    });
  if (name === "out") return <p role="status">{t("termOut", names, fileName)}</p>;
  if (name === "checked")
    return (
      <>
        <p role="status">{t("termChecked", names, term.runs.length, term.lessons.length)}</p>
        <Button class="primary" data-testid="take-out-term" onPress={takeOut}>
          {t("termTakeOut")}
        </Button>
      </>
    );
  return (
    <>
      <p role="status">
        {t("termSaved", fileName)} {t("termPrivate")}
      </p>
      <p>{t("termPickWhy")}</p>
      <label class="file-chooser">
        {t("termPick")}
        <input type="file" data-testid="saved-term-file" onChange={check} />
      </label>
    </>
  );
}

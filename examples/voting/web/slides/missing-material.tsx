// Names the PDFs, handouts and pictures of a lesson that the laptop lacks.

import type { VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Manifest } from "/ftweb/files.js";
import { t } from "/lib/words.js";
import { state, status } from "../model/server";
import { fileArrivals, isMissing } from "../model/stored-files";

/** Nothing waits for this list, and a laptop that has just started may be slow to answer. */
const PATIENCE_MS = 30_000;

interface LessonFile {
  name: string;
  file: Manifest;
}

function listLessonFiles({ lessons, _questions }: VotingState, id: string): LessonFile[] {
  const { _files = {}, _decks = {}, _handouts = [], _order = [] } = lessons[id] ?? {};
  const files = Object.entries(_files).map(([tag, file]) => {
    const { name } = _decks[tag] ?? _handouts.find((one) => one.tag === tag) ?? file;
    return { name, file };
  });
  const pictures = _order.flatMap((one) => {
    const picture = _questions[one]?.picture;
    return picture ? { name: t("pictureOf", picture.alt), file: picture._manifest } : [];
  });
  return [...files, ...pictures];
}

export function MissingMaterial({ lesson }: { lesson: string }): VNode | null {
  const files = listLessonFiles(state.value, lesson);
  const [missing, setMissing] = useState<string[]>([]);
  useEffect(() => {
    let isWanted = true;
    const asking = files.map(async ({ file }) =>
      (await isMissing(file, PATIENCE_MS)) ? file.sha256 : [],
    );
    void Promise.all(asking).then((hashes) => isWanted && setMissing(hashes.flat()));
    return () => (isWanted = false);
  }, [files.map(({ file }) => file.sha256).join(), status.value.bridge, fileArrivals.value]);

  const lacking = files.filter(({ file }) => missing.includes(file.sha256));
  if (lacking.length === 0) return null;
  return (
    <div class="fold lacking small" role="status" data-testid="missing-material">
      <p>{t("materialMissing", lacking.length)}</p>
      <ul class="scroller" tabIndex={0}>
        {lacking.map(({ name }) => (
          <li>
            <bdi>{name}</bdi>
          </li>
        ))}
      </ul>
      <p>{t("filesComeBack")}</p>
    </div>
  );
}

// Shows a question's picture, or says that its file is missing until that has come.

import type { VNode } from "preact";
import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { findPicture } from "/lib/pictures.js";
import { explain } from "/lib/words.js";
import { status } from "../model/server";
import { fileArrivals, readStoredFile } from "../model/stored-files";

interface Props {
  picture: Poll["picture"];
  /** The address of a picture that has not been shared yet. */
  source: string | undefined;
}

export function Picture({ picture, source }: Props): VNode {
  const [{ copy, problem }, setShown] = useState<{ copy?: string; problem?: string }>({});
  useLayoutEffect(() => () => URL.revokeObjectURL(copy ?? ""), [copy]);
  const { bridge } = status.value;
  // The laptop has every picture, and opening a copy takes time.
  const ahead = useMemo(() => (bridge || !picture ? "" : findPicture(picture.id)), [bridge]);
  /**
   * Fetches the picture from the browser's store or another bridge, since this page's bridge may be
   * gone.
   */
  function fetchCopy(): void {
    if (!picture || source || copy) return;
    readStoredFile(picture._manifest).then(
      (blob) => setShown({ copy: URL.createObjectURL(blob) }),
      (error: unknown) => setShown({ problem: explain(error) }),
    );
  }
  useLayoutEffect(() => void (problem && fetchCopy()), [fileArrivals.value, bridge]);

  if (problem && !source && !ahead)
    return (
      <p class="missing-picture" data-testid="missing-picture">
        <bdi>{picture?.alt}</bdi> <span class="problem">{problem}</span>
      </p>
    );
  return (
    <img
      src={source || copy || ahead || `/ftweb/files/${picture?.id}`}
      alt={picture?.alt ?? ""}
      onError={fetchCopy}
    />
  );
}

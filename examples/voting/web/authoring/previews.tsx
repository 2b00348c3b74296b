// Shows the draft as the projector and a phone will, while it is typed.

import type { VNode } from "preact";
import { useEffect, useMemo, useRef } from "preact/hooks";
import { createBallot, image } from "/lib/ballot.js";
import { INPUTS } from "/lib/inputs.js";
import { KINDS } from "/lib/kinds.js";
import { LISTS } from "/lib/lists.js";
import { RULES } from "/lib/marks.js";
import { t } from "/lib/words.js";
import { listTargets } from "../model/draft-key";
import { dataUrlToBlob } from "../model/pictures";
import { Preview } from "../present/preview";
import { hasOptions } from "../rules/generated";
import { pickSettings } from "../rules/settings";
import { draft } from "./editor";

/** A picture that has been replaced may still be loading. */
const REVOKE_MS = 10_000;

/** Both previews. They repeat the form, so screen readers skip them. */
export function Previews(): VNode {
  const { kind, question: text, options, picture } = draft.value;
  const source = useBlobUrl(picture?.source);
  const texts =
    hasOptions({ kind }) && !options.length ? ["…", "…"] : options.map((one) => one.text);
  const targets = kind === "matching" && { targets: listTargets(draft.value).sort() };
  // Sorted and not shuffled, since a random order would change with every key.
  if (kind === "ordering") texts.sort();
  const question = {
    kind,
    question: text.trim() || t(`${kind}Kind`),
    options: texts,
    ...pickSettings(draft.value),
    shuffled: false,
    ...targets,
  };
  return (
    <div class="previews" data-testid="preview" aria-hidden="true" inert>
      <figure>
        <figcaption>{t("onScreenPreview")}</figcaption>
        <div id="preview-screen">
          <Preview question={question} source={source} />
        </div>
      </figure>
      <figure>
        <figcaption>{t("onPhonePreview")}</figcaption>
        <div class="handset">
          <PhonePreview question={question} source={source} />
        </div>
      </figure>
    </div>
  );
}

/**
 * Returns a short address for a picture. The previews are made anew with every key, and a `data:`
 * address can have megabytes.
 */
function useBlobUrl(source: string | undefined): string | undefined {
  const address = useMemo(() => source && URL.createObjectURL(dataUrlToBlob(source)), [source]);
  useEffect(
    () => () => {
      if (address) setTimeout(() => URL.revokeObjectURL(address), REVOKE_MS);
    },
    [address],
  );
  return address;
}

/** The ballot, drawn by the phone's own code. */
function PhonePreview({
  question,
  source,
}: {
  question: Question;
  source: string | undefined;
}): VNode {
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const poll: Poll = { ...question, status: "open", shown: false, counts: {}, voters: 0 };
    poll.rules = RULES;
    const make = { ...INPUTS, ...LISTS, ...KINDS }[poll.kind] as MakeInputs;
    const inputs = make(poll, () => Promise.resolve(false));
    const { element, update } = createBallot(poll, inputs, image(poll, source));
    update(poll, { recorded: undefined, sending: undefined, problem: "" });
    for (const part of element.querySelectorAll("[data-testid]"))
      part.removeAttribute("data-testid");
    box.current?.replaceChildren(element);
  }, [question, source]);
  return <div id="preview-phone" ref={box} />;
}

// The collapsible box in the header that holds claims or warnings.

import type { ComponentChildren, VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { t } from "/lib/words.js";
import { stageOnly } from "../model/place";
import { useStableDuringPress } from "../ui/stable-value";

interface Props {
  /** The handle, and the key of the title. */
  name: "claims" | "warnings";
  count: number;
  children: ComponentChildren;
}

/**
 * Shows what the teacher must hear of in any place. It opens for news, unless the class is looking.
 */
export function AlertBox(props: Props): VNode {
  const { name, count, children } = useStableDuringPress(props);
  const element = useRef<HTMLDetailsElement>(null);
  const empty = count === 0;
  useLayoutEffect(() => {
    if (element.current) element.current.open = !empty && !stageOnly.value;
  }, [empty]);
  useLayoutEffect(() => {
    if (element.current && stageOnly.value) element.current.open = false;
  }, [stageOnly.value]);
  return (
    <details class="fold" data-testid={name} hidden={empty} ref={element}>
      <summary>
        <span role="status">{empty ? "" : t(name, count)}</span>
      </summary>
      <div>{children}</div>
    </details>
  );
}

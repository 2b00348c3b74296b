// Previews a question as the projector will show it.

import type { VNode } from "preact";
import { toEmptyPoll } from "../model/polls";
import { Projection, Slide } from "./slide";

interface Props {
  question: Question;
  /** The address of a picture that has not been shared yet. */
  source?: string | undefined;
}

/** Draws the question so that it fills its parent, which needs a size. */
export const Preview = ({ question, source }: Props): VNode => (
  <Projection class="projection filling">
    <Slide poll={toEmptyPoll(question)} covered source={source} />
  </Projection>
);

// The Present place: the stage, and the buttons that run the lesson.

import type { VNode } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { shareDoubt } from "../handover/handover";
import { watchUnsent } from "../model/collecting";
import { watchScene } from "../model/scene";
import { watchPaced } from "../paced/state";
import { watchClicker } from "./clicker";
import { Controls } from "./controls";
import { watchPresenting } from "./full-screen";
import { IsStage } from "./handles";
import { ScreenReaderStatus } from "./progress";
import { Stage, StageHeader } from "./stage";
import { Tools } from "./tools";

export function Present(): VNode {
  useLayoutEffect(watchScene, []);
  useLayoutEffect(watchPaced, []);
  useLayoutEffect(watchUnsent, []);
  useLayoutEffect(shareDoubt, []);
  useLayoutEffect(watchPresenting, []);
  useLayoutEffect(() => watchClicker(document), []);
  return (
    <IsStage.Provider value>
      <div class="live">
        <StageHeader />
        <Stage />
        <Controls />
        <Tools />
      </div>
      <ScreenReaderStatus />
    </IsStage.Provider>
  );
}

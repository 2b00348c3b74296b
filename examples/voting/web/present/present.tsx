// The present place: the stage, and what runs the lesson.

import type { VNode } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { watchScene } from "../model/scene";
import { watchPaced } from "../paced/state";
import { watchClicker } from "./clicker";
import { Controls } from "./controls";
import { watchPresenting } from "./full-screen";
import { IsStage } from "./handles";
import { Aloud } from "./progress";
import { Stage, Top } from "./stage";
import { Tools } from "./tools";

export function Present(): VNode {
  useLayoutEffect(watchScene, []);
  useLayoutEffect(watchPaced, []);
  useLayoutEffect(watchPresenting, []);
  useLayoutEffect(() => watchClicker(document), []);
  return (
    <IsStage.Provider value>
      <div class="live">
        <Top />
        <Stage />
        <Controls />
        <Tools />
      </div>
      <Aloud />
    </IsStage.Provider>
  );
}

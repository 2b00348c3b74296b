// Lets a folder that builds on the results show something above a run's tables.

import { createContext } from "preact";
import type { FunctionComponent } from "preact";
import type { MarkedRun } from "./marks";

export const RunSlot = createContext<FunctionComponent<{ run: MarkedRun }>>(() => null);

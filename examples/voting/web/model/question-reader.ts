// Loads the module that reads and writes files of questions.

import { loadModule } from "/ftweb/client.js";
import { t } from "/lib/words.js";

export type Reader = LateModules["/ftweb/questions.js"];

/** Loads the module. It comes from the laptop when it is first needed. */
export const loadReader = (): Promise<Reader> =>
  loadModule<Reader>("/ftweb/questions.js").catch(() => Promise.reject(new Error(t("no_reader"))));

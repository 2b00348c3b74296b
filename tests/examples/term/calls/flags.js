// What the page does with the flags in the browser's storage when it starts.

import { setGlobal } from "../runtime.js";
import { getFlag, openFlags } from "web/model/flags";
import { upgradeFlags } from "web/model/flags-upgrade";

export default {
  /** Returns the stored text that is left, or null. */
  async upgradeFlags(stored) {
    const items = new Map([["voting-flags", stored]]);
    const value = {
      getItem: (key) => items.get(key) ?? null,
      setItem: (key, text) => items.set(key, text),
      removeItem: (key) => items.delete(key),
    };
    setGlobal("localStorage", value);
    await upgradeFlags();
    return items.get("voting-flags");
  },
  async readFlag(id) {
    await openFlags([id]);
    return getFlag(id);
  },
};

/**
 * sessionStorage and localStorage that never throw. Either may be disabled or full (private
 * windows, policies): then reads find nothing and writes are dropped.
 */

export type Store = Pick<Storage, "getItem" | "setItem" | "removeItem">;

/** @param open - called on each use, since merely accessing disabled storage throws. */
export function safeStorage(open: () => Store): Store {
  const attempt = <T>(act: (store: Store) => T): T | null => {
    try {
      return act(open());
    } catch {
      return null;
    }
  };
  return {
    getItem: (key) => attempt((store) => store.getItem(key)),
    setItem: (key, value) => void attempt((store) => store.setItem(key, value)),
    removeItem: (key) => void attempt((store) => store.removeItem(key)),
  };
}

export const tabStorage = safeStorage(() => sessionStorage);
export const browserStorage = safeStorage(() => localStorage);

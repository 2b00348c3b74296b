// Keeps handles (test ids) unique: the stage has them, and its copies do not.

import { createContext } from "preact";
import { useContext } from "preact/hooks";

/** False in a copy of the stage, such as a preview. A copy has no handles. */
export const IsStage = createContext(false);

/** Returns a function that gives a `data-testid` or an id, which must be unique on the page. */
export function useHandle(): (name: string) => string | undefined {
  const isStage = useContext(IsStage);
  return (name) => (isStage ? name : undefined);
}

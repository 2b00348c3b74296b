/** Loaded by the node worker of a presenter's tab. */

export { PresenterKeys } from "../tab/presenter-keys";

export { optimistic } from "../client/optimistic";
export type { During } from "../client/optimistic";

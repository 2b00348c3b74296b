export { explainRefusal, showNumber, explainIfBlocked } from "../client/code";
export type { CodeWords } from "../client/code";

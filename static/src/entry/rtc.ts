export { PeerConnections } from "../peers/connections";
export type { ToWorker } from "../peers/connections";

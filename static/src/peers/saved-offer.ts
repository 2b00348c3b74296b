/**
 * An offer that outlasts its connection. Firefox needs that for a way back: it binds a connection to
 * the addresses that it had when the connection was made, and a phone may wake at another.
 *
 * The listener knows an offer by its certificate and its ICE credentials, so a new connection takes
 * those over. Other browsers are not asked to: the standard forbids editing a local description.
 */

export const NEEDS_SAVED_OFFERS = navigator.userAgent.includes("Firefox/");

const KEY = { name: "ECDSA", namedCurve: "P-256" };
const CREDENTIALS = [/^a=ice-ufrag:.*$/m, /^a=ice-pwd:.*$/m];

export interface SavedOffer {
  readonly certificates: RTCCertificate[];
  readonly sdp: string;
}

/** Create an offer for a data channel, and keep no connection. */
export async function createSavedOffer(): Promise<SavedOffer> {
  const certificates = [await RTCPeerConnection.generateCertificate(KEY)];
  const made = new RTCPeerConnection({ iceServers: [], certificates });
  try {
    made.createDataChannel("ftweb");
    return { certificates, sdp: (await made.createOffer()).sdp ?? "" };
  } finally {
    made.close();
  }
}

/** Apply the offer to a new connection that has its certificates. */
export async function applySavedOffer(made: RTCPeerConnection, saved: SavedOffer): Promise<void> {
  let { sdp = "" } = await made.createOffer();
  for (const line of CREDENTIALS) sdp = sdp.replace(line, () => line.exec(saved.sdp)?.[0] ?? "");
  await made.setLocalDescription({ type: "offer", sdp });
}

/**
 * Volunteers to stand by, and keeps the invitation (ftweb/relay/invitations.py decides).
 *
 * - The page volunteers at each bridge, and again when it is hidden or shown. That also tells the
 *   bridge when it may hold changes back (ftweb/relay/stream.py).
 * - An invitation holds across sockets and bridges. It ends when the page leaves, since another page
 *   gets its place then. A frozen page keeps it: there may be no bridge to give it Python again.
 * - A page that one bridge has passed over waits for RECONNECTED_MS at the next. The current
 *   standbys are on their way there too, and their places only seem free.
 */

import { nothing, type Cancel, type Clock } from "../clock";
import type { Sent } from "../protocol/frames";
import { RECONNECTED_MS } from "../timing";

export class Invitation {
  invited = false;
  /** Python has run in this page. */
  cached = false;
  /** The bridge where the page last volunteered. */
  private bridge: string | undefined;
  /** The page has volunteered on the current socket. */
  private volunteered = false;
  private cancel: Cancel = nothing;

  constructor(
    private readonly clock: Clock,
    private readonly send: (frame: Sent) => void,
    private visible: boolean,
  ) {}

  /** A bridge has welcomed us. */
  connect(bridge: string): void {
    const ask = (): void => {
      this.bridge = bridge;
      this.volunteered = true;
      this.volunteer();
    };
    if (this.invited || (this.bridge ?? bridge) === bridge) ask();
    else this.cancel = this.clock.after(RECONNECTED_MS, ask);
  }

  disconnect(): void {
    this.cancel();
    this.volunteered = false;
  }

  setVisible(visible: boolean): void {
    this.visible = visible;
    if (this.volunteered) this.volunteer();
  }

  leave(): void {
    this.disconnect();
    this.invited = false;
    this.bridge = undefined;
  }

  private volunteer(): void {
    const { visible, invited, cached } = this;
    this.send({ type: "volunteer", visible, invited, cached });
  }
}

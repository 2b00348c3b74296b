/**
 * `/ftweb/flyweb.js`: FlyWeb's `navigator.publishServer` for pages of a bridge; docs/reference/http.md.
 *
 * - The page asks the user each time before it publishes.
 * - The promise resolves when the server runs and has been announced.
 * - A server ends with its page, or with a `close` event when its bridge is lost. The bridge
 *   checks that the page is still there. A frozen page, or one that is cut off, counts as gone.
 * - With a state several pages may publish the same server. The promise of each resolves when it is
 *   its turn to answer, and the state is then as the previous page left it.
 */

import * as v from "valibot";

import { JSON_DEPTH, JSON_KEY_CHARS, PAGE_STATE_BYTES } from "../generated";
import { Target, FlyWebFetchEvent, FlyWebSocket, FlyWebWebSocketEvent } from "./events";
import type { Handler } from "./events";
import { Streams, type Server } from "./streams";
import { ask } from "./ask";
import { json } from "../protocol/frames";
import { toPayload, type Json } from "../protocol/json";
import { findTokens, TICKET } from "../client/keys";
import { bearer } from "../protocol/tokens";
import { browserStorage, tabStorage } from "../client/storage";

export interface PublishOptions {
  readonly uiUrl?: string | null;
  /** An extension to FlyWeb: the initial state, any JSON value except null. */
  readonly state?: Json;
}

const Answer = v.variant("type", [
  v.object({
    type: v.literal("published"),
    name: v.string(),
    port: v.number(),
    state: json,
  }),
  v.object({ type: v.literal("refused"), code: v.string(), message: v.string() }),
  v.object({ type: v.literal("ping") }),
]);

const STATE_LIMITS = {
  payload_bytes: PAGE_STATE_BYTES,
  json_depth: JSON_DEPTH,
  json_key_chars: JSON_KEY_CHARS,
};

/** The answer to the bridge's ping. The page sends it, so a frozen page does not answer. */
const STILL_HERE = JSON.stringify({ type: "pong" });

class FlyWebPublishedServer extends Target {
  /** The server's address; an extension to FlyWeb. */
  readonly origin: string;
  private readonly streams: Streams;

  constructor(
    readonly name: string,
    readonly uiUrl: string | null,
    private readonly socket: WebSocket,
    port: number,
    private kept: Json,
  ) {
    super();
    this.origin = `http://${location.hostname}:${port}`;
    const server: Server = {
      origin: this.origin,
      dispatch: (event) => void this.dispatchEvent(event),
      post: (message) => {
        if (socket.readyState === WebSocket.OPEN) socket.send(message);
      },
    };
    this.streams = new Streams(server);
    socket.onmessage = ({ data }: MessageEvent<ArrayBuffer | string>) => {
      if (typeof data === "string") socket.send(STILL_HERE);
      else this.streams.received(data);
    };
    socket.onclose = () => this.ended();
  }

  /**
   * The state that the next page takes over. Assign a new value before you answer the request that
   * changed it, so that no client sees the answer without the change.
   */
  get state(): Json {
    return this.kept;
  }
  set state(state: Json) {
    this.kept = toPayload(state, STATE_LIMITS);
    this.socket.send(JSON.stringify({ state: this.kept }));
  }

  get onclose(): Handler {
    return this.handler("close");
  }
  set onclose(handler: Handler) {
    this.setHandler("close", handler);
  }
  get onfetch(): Handler {
    return this.handler("fetch");
  }
  set onfetch(handler: Handler) {
    this.setHandler("fetch", handler);
  }
  get onwebsocket(): Handler {
    return this.handler("websocket");
  }
  set onwebsocket(handler: Handler) {
    this.setHandler("websocket", handler);
  }

  /** Unpublish the server. */
  close(): void {
    this.socket.close();
    this.ended();
  }

  private ended(): void {
    if (this.socket.onclose === null) return;
    this.socket.onclose = this.socket.onmessage = null;
    this.streams.closed();
    published.delete(this.name);
    this.dispatchEvent(new Event("close"));
  }
}

/** Names that this page publishes, or is about to. */
const published = new Map<string, FlyWebPublishedServer | undefined>();

async function publishServer(
  name: string,
  options: PublishOptions = {},
): Promise<FlyWebPublishedServer> {
  const state = toPayload(options.state, STATE_LIMITS);
  if (name === "") throw new DOMException("A server needs a name.", "InvalidAccessError");
  if (published.has(name)) {
    throw new DOMException(`${name} is published already.`, "InvalidStateError");
  }
  published.set(name, undefined);
  try {
    if (!(await ask(name))) {
      throw new DOMException("The user denied permission.", "NotAllowedError");
    }
    const server = await open(name, options.uiUrl ?? null, state);
    published.set(name, server);
    return server;
  } catch (error) {
    published.delete(name);
    throw error;
  }
}

function open(name: string, uiUrl: string | null, state: Json): Promise<FlyWebPublishedServer> {
  const url = new URL("/ftweb/publish", location.href);
  url.protocol = url.protocol.replace("http", "ws");
  const stores = [tabStorage, browserStorage];
  const place = { fragment: location.hash, path: location.pathname, stores };
  const { join, presenter } = findTokens(place, {});
  const token = bearer(presenter ?? join ?? "");
  const ticket = browserStorage.getItem(TICKET) ?? undefined;
  const socket = new WebSocket(url.href);
  socket.binaryType = "arraybuffer";
  return new Promise((resolve, reject) => {
    const fail = (message: string, kind = "NetworkError"): void =>
      reject(new DOMException(message, kind));
    socket.onopen = () => {
      socket.send(JSON.stringify({ token, ticket, name, uiUrl: uiUrl ?? "", state }));
    };
    socket.onclose = () => fail("The bridge cannot be reached.");
    socket.onmessage = (event: MessageEvent<string>) => {
      const answer = v.parse(Answer, JSON.parse(event.data));
      if (answer.type === "ping") socket.send(STILL_HERE);
      else if (answer.type === "published") {
        resolve(new FlyWebPublishedServer(name, uiUrl, socket, answer.port, answer.state));
      } else if (answer.code === "server_name_taken") fail(answer.message, "InvalidStateError");
      else fail(answer.message, answer.code === "bad_token" ? "NotAllowedError" : "NetworkError");
    };
  });
}

// As in FlyWeb, a server closes when its page leaves, even for the back/forward cache.
addEventListener("pagehide", () => {
  for (const server of published.values()) server?.close();
});

Object.defineProperty(Navigator.prototype, "publishServer", {
  value: publishServer,
  writable: true,
  configurable: true,
});
Object.assign(globalThis, {
  FlyWebPublishedServer,
  FlyWebFetchEvent,
  FlyWebWebSocketEvent,
  FlyWebSocket,
});

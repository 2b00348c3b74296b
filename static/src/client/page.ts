/**
 * `/ftweb/client.js`, the module that pages import; docs/reference/javascript-api.md describes it.
 *
 * Importing it does not connect. It provides `globalThis.ftweb.status()` and `<ftweb-status>`,
 * which show at first that the page has not joined.
 */

import type { FromRtc, NetToPage, PageToNet, ToRtc } from "../protocol/workers";
import type { FtwebStatus } from "../protocol/page-status";
import { ANSWER, ASK, CrashTracker } from "../tab/crashes";
import { RequestError } from "../protocol/errors";
import type { Welcome } from "../protocol/frames";
import type { Json } from "../protocol/json";
import type { Secrets } from "../protocol/proof";
import { defineStatusElement } from "./status-element";
import {
  deviceKey,
  findTokens,
  forgetToken,
  keepJoinToken,
  randomKey,
  TICKET,
  withoutToken,
  type TokenSources,
  type Tokens,
} from "./keys";
import { createConnector, type Connection, type Connector, type Unsubscribe } from "./connection";
import { browserStorage, tabStorage } from "./storage";
import { loadModule, otherVersion } from "../module";
import { isDisguisedIpad, isIos } from "../tab/apple";
import type { NoBridgeWords } from "../kit/no-bridge";
import type * as Code from "../entry/code";
import type * as Digest from "../entry/digest";
import type * as Joined from "../entry/joined";
import type * as Qr from "../entry/qr";
import type * as Rtc from "../entry/rtc";
import type * as Sealing from "../entry/sealing";
import { FIRST_STATUS } from "./first-status";

/** Defined by the build: the name of the folder with this build's workers. */
declare const FTWEB_BUILD: string;
const RUNTIME = new URL(`runtime/${FTWEB_BUILD}/`, new URL("/ftweb/", import.meta.url));

export interface ConnectOptions {
  /** The join token, if it is not in the page's address. The presenter token works here too. */
  readonly token?: string;
  /** The presenter token. It replaces the join token and is never sent. */
  readonly presenterToken?: string;
  /** The app's own words for the join code, a blocked socket, a missing bridge, and notices. */
  readonly words?: (Code.CodeWords & NoBridgeWords) | Readonly<Record<string, string>>;
}

/**
 * How long to block a page that may be about to stop: hidden, frozen, or entering the back/forward
 * cache. Its worker stops too, and must get its last frame out first.
 */
const LEAVING_MS = 30;

/**
 * The same for a voter's page that is closed. A busy device may not run the worker at once, and a
 * page that has ended can never resign later.
 */
const CLOSING_MS = 150;

/** A socket that is not open after this long is probably blocked. A slow one takes a few seconds. */
const BLOCKED_MS = 10_000;

/** Time for the goodbye to go out, and for the last results to come. */
const LAST_WORDS_MS = 1000;

/** Read once: without storage, each call would return a new key. */
const DEVICE_KEY = deviceKey(browserStorage);

let status = FIRST_STATUS;
const watchers = new Set<(status: FtwebStatus) => void>();
let pageClient: PageClient | undefined;

function watchStatus(watcher: (status: FtwebStatus) => void): Unsubscribe {
  watchers.add(watcher);
  watcher(status);
  return () => void watchers.delete(watcher);
}

/**
 * Join the server that published this page.
 *
 * A page joins once, however often this is called. Each call returns its own connection, and the
 * page leaves when all of them are closed.
 *
 * @param name the server's name, as documentation only: the page's address selects the server.
 *   `{ words }` may stand in its place.
 * @throws ConnectError - the token was refused, the door keeps it out, or page and bridge are of different versions.
 */
export function connect<State = Json, Requests = unknown, Message = Json>(
  name?: string | Pick<ConnectOptions, "words">,
  options: ConnectOptions = {},
): Promise<Connection<State, Requests, Message>> {
  const first: ConnectOptions = typeof name === "object" ? { ...name } : {};
  // Using it could lock out a page that has always joined with the token in its address.
  if (first.token ?? first.presenterToken)
    console.warn("ftweb ignores this token. Write connect(name, { token }).");
  pageClient ??= new PageClient(options);
  // The kit may have connected first, without words.
  pageClient.words ??= options.words ?? first.words;
  return pageClient.connect() as Promise<Connection<State, Requests, Message>>;
}

/**
 * Owns everything that lasts from joining to leaving: the worker, the page's listeners, the crash
 * mark and the channels to other tabs. They end together, and the next `connect` starts over.
 */
class PageClient {
  words: ConnectOptions["words"];
  /** Aborting it removes the listeners. */
  readonly #lifetime = new AbortController();
  readonly #place: TokenSources = {
    fragment: location.hash,
    path: location.pathname,
    stores: [tabStorage, browserStorage],
  };
  #tokens: Tokens;
  readonly #worker = new Worker(new URL("net-worker.js", RUNTIME), {
    type: "module",
    name: "ftweb-net",
  });
  readonly #crashes = watchCrashes(randomKey(), this.#lifetime.signal);
  readonly #rtc = peerConnections((message, transfer) =>
    this.#worker.postMessage(message, transfer),
  );
  readonly #connector: Connector;
  #sealing: Promise<Sealing.Sealer> | undefined;
  #joined: Promise<void> | undefined;
  /** The worker has sent a message, so its script has loaded. */
  #workerLoaded = false;
  /** When phones were last asked to show their numbers, as of the last welcome. */
  #called = Infinity;
  /** Aborted by the first welcome, or by the end. */
  readonly #joining = new AbortController();

  constructor(options: ConnectOptions) {
    const given = { join: options.token, presenter: options.presenterToken };
    this.#tokens = findTokens(this.#place, given);
    this.#connector = createConnector(
      {
        postMessage: (message) => this.#post(message),
        sealer: () => this.#sealer(),
        presenterPath: () => `${this.#place.path}#presenter=${this.#secrets.presenterToken}`,
      },
      status,
    );
    hideFromAddress("presenter");
    this.#worker.onmessage = (event: MessageEvent<NetToPage>) => {
      this.#workerLoaded = true;
      this.#handleWorkerMessage(event.data);
    };
    this.#worker.onerror = () => this.#workerFailed();
    const socketUrl = new URL("/ftweb/socket", RUNTIME);
    socketUrl.protocol = socketUrl.protocol.replace("http", "ws");
    this.#post({
      kind: "start",
      socketUrl: socketUrl.href,
      page: randomKey(),
      secrets: this.#secrets,
      token: this.#tokens.join ?? "",
      ticket: browserStorage.getItem(TICKET),
      visible: isVisible(),
      runtime: RUNTIME.href,
      bridges: tabStorage.getItem(BRIDGES) ?? "",
      unanswered: storedUnanswered(),
      positions: tabStorage.getItem(POSITIONS) ?? "",
      rtc: typeof RTCPeerConnection === "function",
      ipad: isDisguisedIpad(navigator),
    });
    this.#helpIfBlocked();
    followPage((message) => this.#post(message), this.#crashes, this.#lifetime.signal);
  }

  connect(): Promise<Connection> {
    return this.#connector.connect();
  }

  get #secrets(): Secrets {
    return { deviceKey: DEVICE_KEY, presenterToken: this.#tokens.presenter ?? "" };
  }

  #handleWelcome({ presenter, join_url: joinUrl, device_id, ticket, door }: Welcome): void {
    performance.mark("ftweb:welcome");
    if (ticket !== undefined) browserStorage.setItem(TICKET, ticket);
    const called = door?.called ?? 0;
    if (called > this.#called && !presenter) {
      withDialogs(({ showNumber }) => showNumber(device_id, this.words));
    }
    this.#called = called;
    this.#joining.abort();
    const { join } = this.#tokens;
    if (presenter && join !== undefined && (this.#tokens.presenter ?? join) === join) {
      // It was given the presenter token in place of the join token.
      this.#tokens = { presenter: findTokens(this.#place, { presenter: join }).presenter };
      hideFromAddress("join");
    }
    keepJoinToken(this.#place, joinUrl);
  }

  /** The next status repeats a failed attempt. */
  #accompany(): void {
    const post = (message: PageToNet): void => this.#post(message);
    if (this.#joined !== undefined) return;
    this.#joined = loadModule<typeof Joined>("joined.js", RUNTIME).then(
      ({ accompany }) => accompany(post, watchStatus, connect, this.#lifetime.signal, this.words),
      () => (this.#joined = undefined),
    );
  }

  #helpIfBlocked(): void {
    const { signal } = this.#joining;
    const help = (): void =>
      void loadModule<typeof Code>("code.js", RUNTIME).then(
        ({ explainIfBlocked }) => explainIfBlocked(signal, this.words),
        () => signal.aborted || this.#helpIfBlocked(),
      );
    const timer = setTimeout(help, BLOCKED_MS);
    signal.addEventListener("abort", () => clearTimeout(timer));
  }

  #sealer(): Promise<Sealing.Sealer> {
    this.#sealing ??= loadModule<typeof Sealing>("sealing.js", RUNTIME).then(
      ({ Sealer }) => new Sealer(this.#secrets, RequestError),
      (error: unknown) => {
        this.#sealing = undefined;
        const message = "The encryption script could not be loaded. Please try again.";
        throw new RequestError("connect_failed", otherVersion(error)?.message ?? message);
      },
    );
    return this.#sealing;
  }

  #post(message: PageToNet): void {
    this.#worker.postMessage(message);
    if (message.kind === "leave" && !message.frozen) this.#rtc.endAll();
    if (message.kind === "close") this.#end();
  }

  #handleWorkerMessage(message: NetToPage): void {
    switch (message.kind) {
      case "rtc":
        this.#rtc.execute(message);
        return;
      case "welcome":
        this.#handleWelcome(message.welcome);
        break;
      case "replica":
        this.#crashes.setRunning(message.running);
        break;
      case "barred":
        this.#crashes.barDevice();
        break;
      case "bridges":
        remember(BRIDGES, message.bridges);
        break;
      case "unanswered":
        if (!this.#lifetime.signal.aborted) remember(UNANSWERED, message.unanswered);
        break;
      case "positions":
        remember(POSITIONS, message.positions);
        break;
      case "refused": {
        this.#end();
        const { code } = message;
        const token = this.#tokens.presenter ?? this.#tokens.join ?? "";
        if (code === "bad_token") forgetToken(this.#place, token);
        if (code !== "version_mismatch" && code !== "connect_failed") {
          withDialogs(({ explainRefusal }) => explainRefusal(code, token !== "", this.words));
        }
        break;
      }
      case "status":
        // Ignore the old worker's last status if the page has joined again.
        if (pageClient !== undefined && pageClient !== this) return;
        if (message.status.ready && !status.ready) performance.mark("ftweb:ready");
        status = message.status;
        for (const watcher of watchers) watcher(status);
        if (status.bridge !== null) this.#accompany();
        break;
      default:
    }
    this.#connector.handleWorkerMessage(message);
  }

  #workerFailed(): void {
    // An error in a running worker goes to the console and does not stop it.
    if (this.#workerLoaded) return;
    const code = "connect_failed";
    const message = "The page's worker could not be loaded; reload the page.";
    this.#handleWorkerMessage({
      kind: "status",
      status: { ...status, text: message, error: { code, message } },
    });
    this.#handleWorkerMessage({ kind: "refused", code, message });
  }

  #end(): void {
    if (pageClient === this) pageClient = undefined;
    this.#lifetime.abort();
    this.#joining.abort();
    this.#crashes.setVisible(false);
    this.#rtc.endAll();
    if (this.#workerLoaded) remember(UNANSWERED, ""); // their promises have been rejected
    setTimeout(() => this.#worker.terminate(), LAST_WORDS_MS);
  }
}

/** If the dialogs cannot be loaded, the status says what to do. */
function withDialogs(show: (dialogs: typeof Code) => void): void {
  loadModule<typeof Code>("code.js", RUNTIME).then(show, () => undefined);
}

/** Take a token out of the address bar, which is often on a projector. */
function hideFromAddress(name: keyof Tokens): void {
  if (!location.hash.includes(`${name}=`)) return;
  const bare = withoutToken(location.hash, name);
  history.replaceState(history.state, "", location.pathname + location.search + bare);
}

const BRIDGES = "ftweb.bridges";
const UNANSWERED = "ftweb.unanswered";
const POSITIONS = "ftweb.positions";

function storedUnanswered(): string {
  return tabStorage.getItem(UNANSWERED) ?? "";
}

/** Store text for the next load of this tab; an empty text removes it. */
function remember(key: string, text: string): void {
  // If there is no room, the old text stays: it does no harm.
  if (text === "") tabStorage.removeItem(key);
  else tabStorage.setItem(key, text);
}

/** A proxy for rtc.js, which is loaded when the first data channel is needed. */
function peerConnections(tell: (message: FromRtc, transfer: Transferable[]) => void): {
  execute(order: ToRtc): void;
  endAll(): void;
} {
  let made: Rtc.PeerConnections | undefined;
  let loading: Promise<Rtc.PeerConnections> | undefined;
  const load = async (): Promise<Rtc.PeerConnections> => {
    const module = await loadModule<typeof Rtc>("rtc.js", RUNTIME);
    made = new module.PeerConnections(tell);
    return made;
  };
  return {
    execute(order) {
      loading ??= load();
      loading.then(
        (loaded) => loaded.execute(order),
        () => {
          loading = undefined;
          tell({ kind: "undone", link: order.link }, []);
        },
      );
    },
    endAll: () => made?.endAll(),
  };
}

/** Tell the net worker what happens to the page. */
function followPage(
  post: (message: PageToNet) => void,
  crashes: CrashTracker,
  signal: AbortSignal,
): void {
  let gone = false;
  const leave = (mayReturn: boolean, frozen = false): void => {
    if (gone) return;
    gone = true;
    const votes = status.role !== "observer" && status.role !== "learner";
    crashes.setVisible(false);
    post({ kind: "leave", frozen });
    if (mayReturn) busyWait(LEAVING_MS);
    else if (votes) busyWait(CLOSING_MS);
  };
  const back = (): void => {
    if (gone) post({ kind: "return", visible: isVisible(), unanswered: storedUnanswered() });
    gone = false;
    crashes.setVisible(isVisible());
  };
  afterPaint(async () => {
    if (signal.aborted) return;
    const may = await crashes.mayRunReplica();
    if (signal.aborted) return;
    crashes.setVisible(isVisible() && !gone);
    post({ kind: "painted", barred: !may });
  });
  const listen = (target: EventTarget, type: string, listener: (event: Event) => void): void =>
    target.addEventListener(type, listener, { signal });
  listen(document, "visibilitychange", () => {
    crashes.setVisible(isVisible() && !gone);
    post({ kind: "visible", visible: isVisible() });
    if (!isVisible() && status.role !== "observer") busyWait(LEAVING_MS); // its node resigns
  });
  // A page in the back/forward cache, or a frozen one, would keep its socket open and never answer.
  listen(window, "pagehide", (event) => leave((event as PageTransitionEvent).persisted));
  listen(document, "freeze", () => leave(true, true));
  listen(window, "pageshow", back);
  listen(document, "resume", back);
  listen(window, "online", () => post({ kind: "probe" }));
}

/** How long another tab has to say that it is alive. */
const ANSWER_MS = 300;

/** Tabs talk through the browser's storage. Without it a copied mark counts as a crash. */
function watchCrashes(id: string, signal: AbortSignal): CrashTracker {
  const answer = ({ key, newValue }: StorageEvent): void => {
    if (key === ASK && newValue?.split(" ")[0] === id) tellTabs(ANSWER, id);
  };
  window.addEventListener("storage", answer, { signal });
  const stores = { session: tabStorage, local: browserStorage };
  return new CrashTracker({ ...stores, ios: isIos(navigator), now: () => Date.now(), isAlive }, id);
}

/** Only other tabs get the storage event. The timestamp makes every write a change. */
function tellTabs(key: string, id: string): void {
  browserStorage.setItem(key, `${id} ${Date.now()}`);
}

/** Whether the page with this id answers from another tab. */
function isAlive(id: string): Promise<boolean> {
  return new Promise((resolve) => {
    const hear = ({ key, newValue }: StorageEvent): void => {
      if (key === ANSWER && newValue?.split(" ")[0] === id) end(true);
    };
    const end = (answered: boolean): void => {
      window.removeEventListener("storage", hear);
      resolve(answered);
    };
    window.addEventListener("storage", hear);
    setTimeout(() => end(false), ANSWER_MS);
    tellTabs(ASK, id);
  });
}

/** Busy-wait to give the worker time: a timer would not fire before the page freezes. */
function busyWait(milliseconds: number): void {
  const until = performance.now() + milliseconds;
  while (performance.now() < until);
}

/** Run after the first paint. A hidden page is never painted, so it does not wait. */
function afterPaint(run: () => Promise<void>): void {
  if (!isVisible()) {
    setTimeout(() => void run());
    return;
  }
  const once = (): void => {
    clearTimeout(late);
    late = undefined;
    void run();
  };
  // Animation frames may never come if the page is hidden or covered in the meantime.
  let late: ReturnType<typeof setTimeout> | undefined = setTimeout(once, 1000);
  requestAnimationFrame(() =>
    setTimeout(() => {
      if (late !== undefined) once();
    }),
  );
}

function isVisible(): boolean {
  return document.visibilityState === "visible";
}

/**
 * A QR code as an SVG element, an image named by `label`. Size it with CSS.
 *
 * Its script is loaded at the first call, from this server.
 */
export async function qrSvg(text: string, label = "QR code"): Promise<SVGSVGElement> {
  const { drawQr } = await loadModule<typeof Qr>("qr.js", RUNTIME);
  return drawQr(text, label);
}

/**
 * The SHA-256 of a text (in UTF-8), in hex digits, like Python's `hexdigest()`. Phones have no
 * `crypto.subtle` on a LAN address.
 *
 * Its script is loaded at the first call, from this server.
 */
export async function sha256(text: string): Promise<string> {
  const { digest } = await loadModule<typeof Digest>("digest.js", RUNTIME);
  return digest(text);
}

Object.assign(globalThis, { ftweb: Object.freeze({ status: (): FtwebStatus => status }) });
defineStatusElement(watchStatus, connect);

/** A checkbox that keeps a volunteer's screen on: a locked phone cannot take over. */

import { h, setAttribute, setText } from "./dom";
import type { OwnWords } from "./words";

export interface StayAwake {
  readonly element: HTMLElement;
  /** Call after each status change, with whether this page stands by. */
  update(ready: boolean): void;
}

/** A way to keep the screen on. */
interface Keeper {
  /** Rejects if the browser refuses. */
  start(): Promise<void>;
  stop(): void;
}

export function createStayAwake(own: OwnWords = {}): StayAwake {
  const why = own.awakeWhy ?? "Helps if the laptop fails. May stop your music.";
  const box = h("input", { type: "checkbox", "data-testid": "stay-awake" });
  const note = h("small", { class: "soft", "aria-live": "polite" }, why);
  const words = h("span", {}, own.awake ?? "Keep my screen on", " ", note);
  const element = h("label", {}, box, words);
  let keeper: Keeper | undefined;
  let attempts = 0;

  /** A phone takes the screen back when the page is hidden, so this runs again when it is shown. */
  async function follow(): Promise<void> {
    const attempt = ++attempts;
    keeper?.stop();
    if (!box.checked || document.visibilityState !== "visible") return;
    setText(note, why);
    try {
      keeper ??= "wakeLock" in navigator ? wakeLock(lost) : silentVideo(lost);
      await keeper.start();
    } catch {
      if (attempt === attempts) lost();
    }
  }

  /** The tick must not promise what the phone has refused, to save its battery or to play music. */
  function lost(): void {
    if (!box.checked || document.visibilityState !== "visible") return;
    box.checked = false;
    keeper?.stop();
    setText(note, own.awakeRefused ?? "Your phone did not allow it. Tap to try again.");
  }

  box.addEventListener("change", () => void follow());
  document.addEventListener("visibilitychange", () => void follow());
  return {
    element,
    // While it is on, there must be a way to turn it off.
    update: (ready) => setAttribute(element, "hidden", !ready && !box.checked),
  };
}

/** Only secure pages have this. */
function wakeLock(lost: () => void): Keeper {
  let held: Promise<WakeLockSentinel> | undefined;
  return {
    async start() {
      const asked = navigator.wakeLock.request("screen");
      held = asked;
      (await asked).addEventListener("release", () => {
        if (held === asked) lost();
      });
    },
    stop() {
      held?.then((lock) => lock.release()).catch(() => undefined); // start() reports a refusal
      held = undefined;
    },
  };
}

const FRAME_MS = 1000;

/**
 * An iPhone stays on for a video only if it has an audio track, is not muted, is in view, has no
 * `loop`, and was started by a tap. A stream made in the page never ends, so it needs no loop. It
 * also needs no bridge, and no `blob:` or `data:` in the Content-Security-Policy.
 */
function silentVideo(lost: () => void): Keeper {
  const audio = new AudioContext();
  const sound = audio.createMediaStreamDestination();
  const silence = new ConstantSourceNode(audio, { offset: 0 });
  silence.connect(sound);
  silence.start();

  const canvas = h("canvas", { width: 16, height: 16 });
  const pen = canvas.getContext("2d");
  const draw = (): void => pen?.fillRect(0, 0, canvas.width, canvas.height);
  const video = h("video", { playsinline: true });
  video.srcObject = new MediaStream([
    ...canvas.captureStream().getTracks(),
    ...sound.stream.getTracks(),
  ]);
  // Safari may take no frames from a canvas that is not on the page.
  for (const part of [canvas, video]) {
    part.setAttribute("aria-hidden", "true");
    part.style.cssText = "position:fixed;bottom:0;left:0;width:2px;height:2px";
  }

  let frames: ReturnType<typeof setInterval> | undefined;
  video.addEventListener("pause", () => {
    // The event of our own pause() may come after the next play().
    if (video.paused) lost();
  });
  return {
    async start() {
      document.body.append(canvas, video);
      draw();
      frames = setInterval(draw, FRAME_MS);
      // Both at once: after an await, the tap no longer counts.
      await Promise.all([audio.resume(), video.play()]);
    },
    stop() {
      clearInterval(frames);
      video.pause();
      void audio.suspend();
      canvas.remove();
      video.remove();
    },
  };
}

/** A presenter's page is on the projector. Browsers drop the lock whenever the page is hidden. */
export function keepScreenOn(signal: AbortSignal): void {
  const ask = (): void =>
    void navigator.wakeLock.request("screen").then(
      (lock) => signal.addEventListener("abort", () => void lock.release()),
      () => undefined, // hidden, or saving its battery
    );
  document.addEventListener("visibilitychange", ask, { signal });
  if (!signal.aborted) ask();
}

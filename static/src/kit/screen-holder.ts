/** Keeps the screen on while the page is in view: with Wake Lock, or else with a silent video. */

import { h } from "./dom";

/** A way to keep the screen on. */
interface Keeper {
  /** Rejects if the browser refuses. */
  start(): Promise<void>;
  stop(): void;
}

/** Starts or stops holding the screen. It resolves to whether this call has left it held. */
export type HoldScreen = (wanted: boolean) => Promise<boolean>;

/**
 * A phone takes the screen back when the page is hidden, so call the result again when it is shown.
 *
 * @param onLost - called when the browser refuses, or takes the screen back from a page in view.
 */
export function createScreenHolder(onLost: () => void): HoldScreen {
  let keeper: Keeper | undefined;
  let attempts = 0;
  let isWanted = false;

  function lose(): void {
    if (!isWanted || document.visibilityState !== "visible") return;
    isWanted = false;
    keeper?.stop();
    onLost();
  }

  return async (wanted) => {
    const attempt = ++attempts;
    isWanted = wanted && document.visibilityState === "visible";
    keeper?.stop();
    if (!isWanted) return false;
    try {
      keeper ??= "wakeLock" in navigator ? wakeLock(lose) : silentVideo(lose);
      await keeper.start();
    } catch {
      if (attempt === attempts) lose();
    }
    return attempt === attempts && isWanted;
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

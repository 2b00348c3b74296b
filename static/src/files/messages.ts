/** The messages between the page and the files worker. */

import type { Manifest } from "./manifest";

export type Phase =
  /** Reading the file that is to be shared. */
  | "hashing"
  /** Uploading it to a bridge. */
  | "sending"
  | "fetching"
  /** No reachable holder has the missing chunks. The transfer resumes automatically. */
  | "waiting"
  | "paused"
  | "done";

export interface FileProgress {
  readonly phase: Phase;
  /** Bytes done in this phase, out of `size`. */
  readonly bytes: number;
  readonly size: number;
  /** The origins of the bridges in use right now. */
  readonly from: readonly string[];
}

/** How much a browser keeps for others. */
export interface CopyBounds {
  /** The size limit for one file; 0 turns copies off. */
  readonly fileBytes: number;
  /** The size limit for all copies together. */
  readonly allBytes: number;
}

export type PageToFiles =
  | {
      readonly kind: "setup";
      readonly token: string;
      readonly ticket?: string;
      readonly origins: readonly string[];
      /** The same for all tabs of this browser. */
      readonly browser: string;
    }
  | { readonly kind: "share"; readonly job: number; readonly file: File }
  | { readonly kind: "download"; readonly job: number; readonly manifest: Manifest }
  | { readonly kind: "keep"; readonly manifests: readonly Manifest[] }
  | { readonly kind: "list"; readonly job: number }
  | ({ readonly kind: "copying" } & CopyBounds)
  | { readonly kind: "pause" | "resume" | "cancel"; readonly job: number };

/** How many browsers hold each file, by its id. */
export type Counts = Readonly<Record<string, number>>;

/** How many more files and bytes a bridge takes. Each is given only if it is nearly used up. */
export interface LowRoom {
  readonly files?: number | undefined;
  readonly bytes?: number | undefined;
}

export type FilesToPage =
  /** The set of complete files in this tab has changed. */
  | { readonly kind: "held"; readonly hashes: readonly string[] }
  | { readonly kind: "counted"; readonly browsers: Counts; readonly low: LowRoom }
  | AboutJob;

export type AboutJob =
  | { readonly kind: "progress"; readonly job: number; readonly progress: FileProgress }
  | {
      readonly kind: "manifest";
      readonly job: number;
      readonly id: string;
      readonly manifest: Manifest;
    }
  | { readonly kind: "shared"; readonly job: number }
  | { readonly kind: "downloaded"; readonly job: number; readonly blob: Blob }
  | { readonly kind: "list"; readonly job: number; readonly hashes: readonly string[] }
  | {
      readonly kind: "failed";
      readonly job: number;
      readonly code: string;
      readonly message: string;
    };

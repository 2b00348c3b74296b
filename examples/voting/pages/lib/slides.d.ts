/** Slides and handouts in the state (editing/slides.py). */

/* oxlint-disable consistent-type-imports -- an import statement would make these types local */

/** A link has `url`, and a file `id` and `size`. */
interface Handout {
  tag: string;
  name: string;
  url?: string;
  id?: string;
  size?: number;
}

type SharedPage = [file: string, picture: number, text: number, end: number];

interface Lesson {
  /** By tag. The key is sealed. */
  _decks?: Record<string, { name: string; key: string; id: string }>;
  /** Those of decks and handouts, by tag. */
  _files?: Record<string, import("/ftweb/files.js").Manifest>;
  _on_phones?: boolean;
  _handouts?: Handout[];
  handouts?: Handout[];
}

interface LateModules {
  "/lib/handouts.js": typeof import("./handouts.js");
  "/lib/pictures.js": typeof import("./pictures.js");
  "/built/cipher.js": {
    cipher(
      this: void,
      key: number[],
    ): Record<"encrypt" | "decrypt", (bytes: Uint8Array) => Uint8Array<ArrayBuffer>>;
  };
}

interface HTMLElementTagNameMap {
  "slide-page": HTMLElement;
}

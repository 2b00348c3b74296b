/**
 * Refuses presentations, which ftweb shows only as PDF. It goes by the file's name, since many are
 * too large to open.
 */

import { createNote, type Note } from "../model";

const PROGRAMS = Object.entries({
  PowerPoint: /\.(ppt|pps|pot)[xm]?$/i,
  OpenDocument: /\.f?odp$/i,
  Keynote: /\.key$/i,
});

/** Returns the advice to save a presentation as PDF, or undefined for any other file. */
export function getSlidesRefusal(name: string): Note | undefined {
  const program = PROGRAMS.find(([, ending]) => ending.test(name))?.[0];
  return program ? createNote("saveAs", 0, program, "PDF") : undefined;
}

/** Presentations, which ftweb shows only as PDF. Their name is enough, since many are too large to open. */

import { createNote, type Note } from "../model";

const PROGRAMS = Object.entries({
  PowerPoint: /\.(ppt|pps|pot)[xm]?$/i,
  OpenDocument: /\.f?odp$/i,
  Keynote: /\.key$/i,
});

export function getSlidesRefusal(name: string): Note | undefined {
  const program = PROGRAMS.find(([, ending]) => ending.test(name))?.[0];
  return program ? createNote("saveAs", 0, program, "PDF") : undefined;
}

/** Presentations, which ftweb shows only as PDF. Their name is enough, since many are too large to open. */

import { type Note, note } from "../model";

const PROGRAMS = Object.entries({
  PowerPoint: /\.(ppt|pps|pot)[xm]?$/i,
  OpenDocument: /\.f?odp$/i,
  Keynote: /\.key$/i,
});

export function slidesNote(name: string): Note | undefined {
  const program = PROGRAMS.find(([, ending]) => ending.test(name))?.[0];
  return program ? note("saveAs", 0, program, "PDF") : undefined;
}

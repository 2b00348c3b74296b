// Written by "ftweb types" from the handlers in app.py. Do not edit it.

export interface Requests {
  raise(sent: { name: Name }): null;
  lower(): null;
  /** A page names the device that it shows first, so two presses at once skip nobody. */
  next(sent: { device?: string | null }): string;
}

export type Name = string;

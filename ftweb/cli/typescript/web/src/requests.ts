// Written by "ftweb types" from the handlers in app.py. Do not edit it.

export interface Requests {
  raise(sent: { name: Name }): null;
  lower(): null;
  next(): string;
}

export type Name = string;

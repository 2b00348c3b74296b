import { connect } from "ftweb";

import type { Requests } from "./requests";

/** What app.py keeps. */
export interface State {
  /** Only presenters get the names. */
  hands: { _name?: string; device: string }[];
}

export const connection = await connect<State, Requests>();

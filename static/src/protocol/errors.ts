/**
 * This folder defines the messages between pages, workers and bridges. This file has the errors
 * that promises reject with. Their codes are in docs/reference/errors.md, or are the app's own.
 */

/** A request was answered with an error, or could not be sent. */
export class RequestError extends Error {
  override readonly name = "RequestError";

  constructor(
    /** A documented code, or the one that the app's handler refused with. */
    readonly code: string,
    message: string,
    /** The app's handler refused the request, so the code may be the app's although ftweb has it. */
    readonly refusal = false,
  ) {
    super(message);
  }
}

/** The page could not join. */
export class ConnectError extends Error {
  override readonly name = "ConnectError";

  constructor(
    readonly code: string,
    message: string,
  ) {
    super(message);
  }
}

/** The bridge sent something that the protocol does not allow. */
export class FrameError extends Error {
  override readonly name = "FrameError";
  readonly code = "bad_frame";
}

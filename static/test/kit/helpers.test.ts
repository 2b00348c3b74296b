/** What the panel says to somebody whose phone helps out. */

import assert from "node:assert/strict";
import { test } from "node:test";

import type { Connection } from "../../src/client/connection";
import { createHelpers } from "../../src/kit/helpers";
import { fakeDocument } from "../support/elements";

test("a phone says that it can take over only once it is ready to", () => {
  fakeDocument();
  const panel = createHelpers();
  const said = (trusted: boolean, ready: boolean): string => {
    const status = { helpers: [{ deviceId: "d1", number: 7, trusted }], ready };
    const connection = { presenter: false, deviceId: "d1", status: () => status };
    panel.update(connection as unknown as Connection);
    return panel.element.textContent ?? "";
  };
  assert.match(said(false, false), /number 7. Ask the presenter/);
  assert.match(said(true, false), /has let this phone in/);
  assert.doesNotMatch(said(true, false), /can take over/);
  assert.match(said(true, true), /can take over/);
});

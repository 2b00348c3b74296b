/** What a Wi-Fi QR code says. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { readWifi, whatIsWrong, wifiText } from "../../src/kit/wifi-code";

test("names and passwords stay text", () => {
  assert.equal(wifiText({ name: "Raum 7", password: "" }), "WIFI:T:nopass;S:Raum 7;;");
  assert.equal(
    wifiText({ name: 'a;P:"b",', password: " back\\slash 教室" }),
    String.raw`WIFI:T:WPA;S:a\;P\:\"b\"\,;P: back\\slash 教室;;`,
  );
});

test("what no network can have is refused", () => {
  assert.equal(whatIsWrong({ name: "教".repeat(10), password: "12345678" }), "");
  assert.match(whatIsWrong({ name: "教".repeat(11), password: "" }), /too long/);
  assert.match(whatIsWrong({ name: "a", password: "1234567" }), /8 to 64/);
});

test("damaged storage means no code", () => {
  for (const stored of [null, "", "null", "7", '{"name":"a"}']) {
    assert.equal(readWifi(stored), undefined);
  }
});

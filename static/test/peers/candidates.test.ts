import assert from "node:assert/strict";
import { test } from "node:test";

import { addressesOf, withAddresses, withoutCandidates } from "../../src/peers/candidates";
import { SIGNAL_ADDRESSES, SIGNAL_CANDIDATES } from "../../src/timing";

const SDP = [
  "v=0",
  "a=candidate:0 1 UDP 2122252543 192.0.2.2 4001 typ host",
  "a=candidate:0 1 UDP 2122252543 name.local 4001 typ host",
  "a=candidate:1 1 TCP 2105524479 192.0.2.9 9 typ host tcptype active",
  "a=candidate:broken",
  "a=end-of-candidates",
  "a=ice-ufrag:777M",
  "",
].join("\r\n");

test("a description without candidates keeps everything else", () => {
  assert.equal(withoutCandidates(SDP), "v=0\r\na=ice-ufrag:777M\r\n");
});

test("only hidden candidates get copies, with real addresses", () => {
  assert.deepEqual(addressesOf(SDP), ["192.0.2.2"]);
  const lines = SDP.split("\r\n");
  lines.splice(2, 0, "a=candidate:0 1 UDP 2122252543 192.0.2.7 4001 typ host");
  assert.equal(withAddresses(SDP, ["192.0.2.7"]), lines.join("\r\n"));
});

test("a peer cannot make us try any number of addresses", () => {
  const lines = Array.from(
    { length: 99 },
    (_, n) => `a=candidate:0 1 udp 1 192.0.2.${n} 9 typ host`,
  );
  const sdp = lines.join("\r\n");
  assert.equal(addressesOf(sdp).length, SIGNAL_ADDRESSES);
  const filled = withAddresses(sdp.replaceAll(/192\S+/g, "name.local"), ["192.0.2.7"]);
  assert.equal(filled.split("\r\n").length, lines.length + SIGNAL_CANDIDATES);
});

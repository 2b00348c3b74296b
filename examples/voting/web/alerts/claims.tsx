// The box in the header for the students who wait for a name.

import type { VNode } from "preact";
import { ClaimList, claims } from "../handover/claim-list";
import { AlertBox } from "./alert-box";

export const Claims = (): VNode => (
  <AlertBox name="claims" count={claims.value.length}>
    <ClaimList claims={claims.value} />
  </AlertBox>
);

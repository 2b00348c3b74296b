// The page's union, for test_union.py.

import { carryOver, chooseAcrossSittings, findStanding, uniteBallots } from "web/rules/union";

const RULES = { carryOver, chooseAcrossSittings, findStanding, uniteBallots };

export default {
  callUnion: (name, inputs) =>
    inputs.map((given) => RULES[name](...given.map((one) => one ?? undefined)) ?? null),
};

// What the box with late votes calls. `lists` stands for the requests that the bridge has set aside.

import { decideLateVotes, findLateVotes } from "web/late/late-store";

export default {
  async listLatePhones(lists) {
    const { offers, problem } = await findLateVotes(lists);
    return problem ?? offers.flatMap(({ phones }) => phones);
  },
  async listUncounted(lists) {
    return (await findLateVotes(lists)).offers.map(({ uncounted }) => uncounted);
  },
  async addLateVotes(lists, unticked = []) {
    await decideLateVotes(await findLateVotes(lists), (_, device) => !unticked.includes(device));
  },
};

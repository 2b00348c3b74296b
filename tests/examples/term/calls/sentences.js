// The pages' functions that choose what to say.

import { chooseFinishedWord } from "/lib/earlier.js";
import { describeFindings } from "web/merge/add-job";

export default { chooseFinishedWord, describeFindings };

// What the page does by itself with files that tie anonymous ballots to devices.

import { untieArchive } from "web/classes/untying";
import { untieRun } from "web/rules/anonymity";

export default { untieArchive, untieRun };

/** What `ftweb simulate` runs in place of a browser. */

export { open } from "../simulation/page";

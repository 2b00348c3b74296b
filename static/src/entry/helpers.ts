/**
 * `/ftweb/helpers.js`: a panel for apps in which the presenter decides who may host. Few need it, so
 * neither it nor its styles are in the kit, which phones load before they can vote.
 */

import { loadHelpersStyles } from "../kit/styles";

export { createHelpers } from "../kit/helpers";

loadHelpersStyles();

// Only the helpers panel; tests send the requests.
import { connect } from "/ftweb/client.js";
import { createHelpers } from "/ftweb/helpers.js";

const connection = await connect();
globalThis.connection = connection;
const helpers = createHelpers();
document.body.append(helpers.element);
connection.onStatus(() => helpers.update(connection));

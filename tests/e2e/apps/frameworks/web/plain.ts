// Without a bundler: pages import from the bridge's URLs, and tsc finds the types by `paths`.
import { connect, type Connection } from "/ftweb/client.js";
import { createHelpers } from "/ftweb/helpers.js";
import { share } from "/ftweb/files.js";
import { errorInWords } from "/ftweb/kit.js";

export const connection: Connection<{ presses: number }> = await connect();
connection.onState(({ presses }) => presses.toFixed());
createHelpers().update(connection);
share(new File([], "empty")).done.catch((error) => errorInWords(error).length);

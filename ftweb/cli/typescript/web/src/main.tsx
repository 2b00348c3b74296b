import { limitLength } from "ftweb/text";
import { render } from "preact";

import { Ask } from "./ask";
import { connection, type State } from "./server";

function Phone({ hands }: State) {
  const before = hands.findIndex((hand) => hand.device === connection.deviceId);
  if (before < 0) {
    return (
      <Ask
        key="raise"
        label="Raise your hand"
        act={(data) => connection.send({ type: "raise", name: String(data.get("name")) })}
      >
        <label for="name">Your name</label>
        <input
          class="field"
          id="name"
          name="name"
          required
          ref={(field) => void (field && limitLength(field, 40))}
          autocomplete="given-name"
        />
      </Ask>
    );
  }
  return (
    <>
      <p class="big" role="status">
        {before === 0 ? "You are next." : `${before} before you`}
      </p>
      <Ask key="lower" label="Lower your hand" act={() => connection.send({ type: "lower" })} />
    </>
  );
}

connection.onState((state) => render(<Phone {...state} />, document.querySelector("main")!));

import { render } from "preact";
import { useState } from "preact/hooks";

import { Ask } from "./ask";
import { connection, type State } from "./server";

function Queue({ hands }: State) {
  const [called, setCalled] = useState("Nobody has been called yet.");
  const callNext = async () => {
    const name = await connection.send({ type: "next", device: hands[0]?.device ?? null });
    setCalled(`${name}, please!`);
  };
  return (
    <>
      <p class="big" role="status">
        {called}
      </p>
      <Ask label="Call the next one" act={callNext} />
      <ol id="hands" class="rows">
        {hands.map((hand) => (
          <li key={hand.device}>{hand._name}</li>
        ))}
      </ol>
    </>
  );
}

connection.onState((state) => render(<Queue {...state} />, document.querySelector("#queue")!));

/** Type tests for a connection. `npm run check` checks them; nothing here runs. */

import { connect, type Json } from "../../src/entry/client";
import { createHelpers } from "../../src/entry/helpers";
import { createJoin } from "../../src/entry/kit";

interface State {
  hands: { name: string }[];
}

interface Requests {
  vote(sent: { choice: "A" | "B"; remark?: string }): { accepted: boolean };
  next(): string;
}

export async function typed(): Promise<void> {
  const connection = await connect<State, Requests>();
  const { accepted } = await connection.send({ type: "vote", choice: "A" });
  const called = await connection.send({ type: "next" });
  connection.onState(({ hands }) => [accepted satisfies boolean, called === hands[0]?.name]);
  createJoin("Join").update(connection);
  createHelpers().update(connection);

  // @ts-expect-error there is no such choice
  await connection.send({ type: "vote", choice: "C" });
  // @ts-expect-error the choice is missing
  await connection.send({ type: "vote" });
  // @ts-expect-error no handler takes it
  await connection.send({ type: "nxt" });
  // @ts-expect-error the handler takes nothing
  await connection.send({ type: "next", choice: "A" });
}

export async function untyped(): Promise<void> {
  const connection = await connect();
  const reply: Json = await connection.send({ type: "anything", choice: ["A", null] });
  connection.onState((state: Json) => state === reply);
  createJoin("Join").update(connection);
}

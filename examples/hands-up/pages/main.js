import { connect } from "/ftweb/client.js";
import { byId, onPress, setText } from "/ftweb/kit.js";

/** @typedef {{ hands: { name: string, device: string }[] }} State */

const connection = await connect();

onPress(byId("raise"), (form) => connection.send({ type: "raise", name: form.get("name") }));
onPress(byId("lower"), () => connection.send({ type: "lower" }));

connection.onState((state) => {
  const { hands } = /** @type {State} */ (state);
  const before = hands.findIndex((hand) => hand.device === connection.deviceId);
  byId("raise").hidden = before >= 0;
  byId("waiting").hidden = before < 0;
  setText(byId("place"), before === 0 ? "You are next." : `${before} ahead of you`);
});

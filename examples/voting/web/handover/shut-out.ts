// Tells the class in progress which of its nameless phones the teacher has removed at the door, so
// that their answers are offered to nobody.

import { listRemoved } from "/ftweb/door.js";
import { listNamelessPhones } from "../classes/roll-call";
import { connection, lesson, send, state, status } from "../model/server";
import { tick } from "../ui/tick";

/** The door's orders change no state, and change the status only if the phone was online. */
export function watchRemovedPhones(): void {
  const sent = new Set<string>();
  function report(): void {
    const removed = listRemoved(connection);
    if (removed.length === 0) return;
    for (const { device } of listNamelessPhones(lesson.peek().names, state.peek().polls)) {
      const key = `${state.peek().run.id} ${device}`;
      if (sent.has(key) || !removed.some((start) => device.startsWith(start))) continue;
      sent.add(key);
      send("remove_name", { device_id: device, shut_out: true }).catch(() => sent.delete(key));
    }
  }
  status.subscribe(report);
  tick.subscribe(report);
}

/** `live(topic, group?)` and `share(topic, value, group?)` in expressions; see docs/apps/handlers.md. */

import { Alpine } from "@alpinejs/csp";

import type { Connection } from "../client/connection";
import { NO_VALUES, watchLive, type LiveRecord } from "../client/live-record";

type Group = [group?: string | null];

/** A group such as `mine.table` may be missing for now. That must not mean everybody. */
function isMissing(group: Group): boolean {
  return group.length > 0 && (group[0] ?? "") === "";
}

export function liveFunctions(connection: Connection): Record<"live" | "share", unknown> {
  const watched = new Map<string, { values: LiveRecord }>();
  return {
    live(topic: string, ...group: Group): LiveRecord {
      if (isMissing(group)) return NO_VALUES;
      const key = JSON.stringify([topic, group]);
      const box = watched.get(key) ?? Alpine.reactive({ values: NO_VALUES });
      if (!watched.has(key)) {
        watched.set(key, box);
        watchLive(connection, topic, group[0] ?? undefined, (values) => (box.values = values));
      }
      return box.values;
    },
    share(topic: string, value: unknown, ...group: Group): void {
      if (!isMissing(group)) connection.live(topic, value, { group: group[0] ?? undefined });
    },
  };
}

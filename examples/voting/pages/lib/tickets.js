// Gives each press in an anonymous poll its ticket, which only this phone has (rules/anonymity.py).

const STORED = "voting-tickets";
const KEPT_TICKETS = 200;

/** By poll and student, an id and its last turn. The latest is last. @type {Record<string, string>} */
let tickets = {};

/**
 * Returns the next ticket. The next student on a tablet gets another id, but a first name keeps it.
 * @param {string} poll With its run. @param {string} [student]
 */
export function takeTicket(poll, student = "") {
  try {
    /** @type {unknown} */
    const stored = JSON.parse(localStorage.getItem(STORED) ?? "null");
    if (stored) tickets = /** @type {typeof tickets} */ (stored);
  } catch {
    // Storage is blocked, so they last as long as the page.
  }
  const place = poll + student;
  const { [poll]: nameless, [place]: last = nameless, ...others } = tickets;
  const random = crypto.getRandomValues(new Uint8Array(10));
  const fresh = Array.from(random, (byte) => (byte % 32).toString(32)).join("");
  const [id, turn = 0] = (last ?? fresh).split(".");
  const ticket = `${id}.${+turn + 1}`;
  tickets = { ...Object.fromEntries(Object.entries(others).slice(-KEPT_TICKETS)), [place]: ticket };
  try {
    localStorage.setItem(STORED, JSON.stringify(tickets));
  } catch {
    // The same.
  }
  return ticket;
}

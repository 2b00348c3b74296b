/**
 * Formats a file's size, kind, time, copies and progress.
 *
 * @module
 */

/**
 * @param {number} bytes
 * @returns {string} such as `1.4 MB`
 */
export function size(bytes) {
  if (bytes < 1000) return `${bytes} B`;
  let value = bytes;
  let unit = "B";
  for (const next of ["kB", "MB", "GB"]) {
    if (value < 1000) break;
    value /= 1000;
    unit = next;
  }
  return `${value < 10 ? value.toFixed(1) : Math.round(value)} ${unit}`;
}

/**
 * @param {string} name
 * @returns {string} the extension in capitals, short enough for a badge
 */
export function kind(name) {
  const ending = /\.([^.\s]{1,4})$/u.exec(name)?.[1];
  return ending ? ending.toUpperCase() : "FILE";
}

const TIME = new Intl.DateTimeFormat(undefined, { timeStyle: "short" });
const DATE_AND_TIME = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "short" });

/**
 * @param {number} seconds since 1970
 * @param {number} now on the same clock
 * @returns {string} the time, with the date unless it is today
 */
export function time(seconds, now) {
  const date = new Date(seconds * 1000);
  return (date.toDateString() === new Date(now * 1000).toDateString() ? TIME : DATE_AND_TIME).format(date);
}

/** @param {number} count */
export function devices(count) {
  return count === 1 ? "1 device" : `${count} devices`;
}

/**
 * @param {boolean} laptop whether one can be reached
 * @param {number} count how many devices have the file
 */
export function holders(laptop, count) {
  if (!laptop) return "";
  return count === 0 ? "on the laptop" : `on the laptop and ${devices(count)}`;
}

/** @param {import("/ftweb/files.js").FileProgress} progress */
export function progress({ phase, bytes, size: all }) {
  const verb = {
    hashing: "Reading",
    sending: "Uploading",
    fetching: "Downloading",
    waiting: "Waiting",
    paused: "Paused",
    done: "Finishing",
  }[phase];
  return `${verb}, ${size(bytes)} of ${size(all)}`;
}

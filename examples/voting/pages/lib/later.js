// Loads what a lesson may need while the laptop is still there. No first vote waits for any of it.

import { loadModule, loadStyles } from "/ftweb/client.js";
import { byId } from "/ftweb/kit.js";
import { INPUTS, LATE } from "./inputs.js";
import { addWords } from "./more-words.js";
import { watchOverflow } from "./overflow.js";

const RETRY_MS = 5000;
/** Maths is heavy, so a class that joins at once spreads it over this long. */
const SPREAD_MS = 2000;

/** @param {number} milliseconds */
const sleep = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds));

/** Tries until it works. @template T @param {() => Promise<T>} work @returns {Promise<T>} */
export const insist = (work) => work().catch(() => sleep(RETRY_MS).then(() => insist(work)));

/** @type {Load} */
export const load = (path) => insist(() => loadModule(path));

/** Loads the code for typed text, and for maths once the lesson has any. @param {VotingConnection} connection */
export async function loadText(connection) {
  const { loadMaths } = await load("/ftweb/text.js");
  await new Promise((resolve) =>
    connection.onState(({ lessons, lesson }) => lessons[lesson]?.maths && resolve(undefined)),
  );
  await sleep(Math.random() * SPREAD_MS);
  await insist(loadMaths);
}

/** Makes the ballots anew, since they show the key of a word that was missing. One that is in use stays. @param {PhonePage} page */
function redrawBallots(page) {
  if (!page.listBallots().some(({ mine }) => mine.edited || mine.sending)) page.clear();
  page.render();
}

/** Adds the rest of a phone's page. @param {VotingConnection} connection @param {PhonePage} page @param {PhoneHooks} hooks */
export function completePhone(connection, page, hooks) {
  const { render } = page;
  // Better unstyled than missing.
  const styled = loadStyles("/kinds.css").catch(() => {});
  void Promise.all([load("/lib/lists.js"), styled]).then(([{ LISTS, listAnswers }]) => {
    Object.assign(INPUTS, LISTS);
    LATE.listAnswers = listAnswers;
    return render();
  });
  const worded = addWords(load, ["quiz/"]).then((hadGaps) => hadGaps && redrawBallots(page));
  void Promise.all([load("/lib/quiz.js"), worded]).then(async ([{ addQuiz }]) => {
    Object.assign(hooks, await addQuiz(connection, page));
    return render();
  });
  void worded.then(async () => {
    const [{ KINDS }] = await Promise.all([load("/lib/kinds.js"), styled]);
    Object.assign(INPUTS, KINDS);
    return render();
  });
  void worded.then(async () => (await load("/lib/handouts.js")).createHandouts(connection));
  void load("/lib/pictures.js").then(({ findPicture, watchPictures }) => {
    LATE.findPicture = findPicture;
    return watchPictures(connection);
  });
  void load("/lib/keys.js").then(({ createKeys }) => byId("settings").append(createKeys()));
  void loadText(connection);
  watchOverflow();
}

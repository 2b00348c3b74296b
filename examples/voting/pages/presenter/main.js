// The presenter's page: a stage for the class, and a rail beside it for the teacher. On the
// teacher's phone the same page is the remote.

import { connect } from "/ftweb/client.js";
import { byId, setText, showStatus } from "/ftweb/kit.js";
import "./words.js";
import { explain, t, words } from "../lib/words.js";
import { createClaims, createWarnings } from "./alerts.js";
import { createClass } from "./class.js";
import { createComposer } from "./composer.js";
import { createControls } from "./controls.js";
import { createImporting } from "./importing.js";
import { createLessons, createList } from "./lessons.js";
import { createReview } from "./review.js";
import { createRuns } from "./runs.js";
import { createStage } from "./stage.js";
import { warn } from "./ui.js";

/** @param {VotingConnection} connection */
function start(connection) {
  const edit = createComposer(connection);
  const parts = [createControls, createStage, createReview, createLessons, createImporting, createRuns, createClass, createClaims, createWarnings].map((create) => create(connection));
  parts.push(createList(connection, edit));

  function render() {
    const { state } = connection;
    const lesson = state?.lessons[state.lesson];
    if (!lesson) return;
    byId("waiting").hidden = true;
    byId("main").hidden = byId("tools").hidden = false;
    for (const draw of parts) draw(state, lesson);
  }

  connection.onState(render);
  connection.onStatus(render);
  document.addEventListener("viewed", render);
  connection.onOutcome(({ request, error }) => {
    const { type, question } = Object(request);
    if (error) warn(t("lost", question ?? type, explain(error)));
  });
}

/** @param {string} text */
function refuse(text) {
  setText(byId("waiting-title"), t("notJoined"));
  setText(byId("waiting-text"), text);
}

byId("notice-close").onclick = () => warn("");
/** @type {Promise<VotingConnection>} */
const joining = connect("classroom-vote", { words });
joining.then(
  (connection) => {
    connection.onStatus((status) => showStatus(status, words));
    if (connection.presenter) start(connection);
    else refuse(t("presenters_only"));
  },
  (error) => refuse(error.code === "bad_token" ? t("presenters_only") : explain(error)),
);

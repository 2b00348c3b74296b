// What the form for a question calls.

import { sealDraft, toDraft } from "web/model/drafts";
import { draftToFields, fieldsToDraft } from "web/model/fields";
import { send, state } from "web/model/server";

const fill = (draft, typed) => fieldsToDraft({ ...draftToFields(draft), ...typed });

export default {
  /** Saves a new question, with some fields as they were typed. Returns its id. */
  async saveForm(draft, typed) {
    const { members } = await sealDraft(fill(draft, typed));
    return (await send("create_poll", { ...members, open: false })).poll_id;
  },
  /** Opens a question in the form, changes some fields, and saves it. */
  async editForm(poll_id, typed) {
    const stored = state.value._questions[poll_id];
    const { members } = await sealDraft(fill(await toDraft(stored), typed), stored);
    await send("edit_poll", { ...members, poll_id });
  },
};

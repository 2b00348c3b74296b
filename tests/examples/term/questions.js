// Few tests need the readers and writers of question files, so a page loads them on demand.

export const loadQuestions = async () => ({
  ...(await import("../../../static/src/questions/read")),
  ...(await import("../../../static/src/questions/export/writers")),
});

export { createNotices } from "../client/notices";

export { digest } from "../client/digest";

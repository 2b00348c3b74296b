export { decode, unicodeOf } from "../questions/encoding";

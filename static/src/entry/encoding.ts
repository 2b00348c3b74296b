export { decode, unicodeOf } from "../questions/files/encoding";

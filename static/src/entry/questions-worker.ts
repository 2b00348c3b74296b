import "../questions/has-own-polyfill";
import "../questions/worker";

import "../questions/has-own-polyfill";
import "../questions/v1.1/worker";

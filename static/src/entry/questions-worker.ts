import "../questions/has-own";
import "../questions/worker";

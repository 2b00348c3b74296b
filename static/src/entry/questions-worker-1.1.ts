import "../questions/has-own";
import "../questions/v1.1/worker";

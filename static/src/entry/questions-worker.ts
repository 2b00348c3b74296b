import "../questions/worker";

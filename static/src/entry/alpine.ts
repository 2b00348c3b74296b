import "../alpine/start";

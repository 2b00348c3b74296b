import "../client/net-worker";

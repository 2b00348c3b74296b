import "../tab/node-worker";

// A Socket.IO server that saves each vote to disk before it answers and broadcasts it.
import { fdatasyncSync, openSync, readFileSync, writeSync } from "node:fs";
import { createServer } from "node:http";
import { Server } from "socket.io";

const file = openSync("votes.jsonl", "a");
const http = createServer();
const io = new Server(http);

io.on("connection", (socket) => {
  socket.on("vote", (vote, answer) => {
    writeSync(file, `${JSON.stringify(vote)}\n`);
    fdatasyncSync(file);
    answer({ accepted: true });
    io.emit("counted", vote);
  });
  socket.on("ledger", (answer) => {
    const lines = readFileSync("votes.jsonl", "utf8").trim().split("\n");
    answer(lines.map((line) => JSON.parse(line)));
  });
});
http.listen(Number(process.env.PORT), process.env.HOST, () => console.log("running"));

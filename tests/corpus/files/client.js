// Adds random values to a set in Redis, and reports those that were acknowledged.
/* eslint-env node */
"use strict";
const crypto = require("crypto");
const net = require("net");

setInterval(() => {
  const value = crypto.randomUUID();
  const socket = net.connect(6379, "db", () => socket.write(`SADD s ${value}\r\n`));
  socket.setTimeout(2000, () => socket.destroy());
  socket.on("error", () => socket.destroy());
  socket.once("data", (reply) => {
    if (reply.toString().startsWith(":")) console.log(`@acked payments ${value}`);
    socket.end();
  });
}, 300);

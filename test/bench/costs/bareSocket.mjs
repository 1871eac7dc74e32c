// @ts-check
/**
 * `node bareSocket.mjs <port> <path>`: the floor for a bulk read. It prints a subtree's paths, with
 * the same multi-reads as `readTree.ts`, but parses only lengths and ASCII names, and sorts nothing.
 */

import { connect } from 'node:net';

const ZNODES_PER_REQUEST = 60;
const IN_FLIGHT = 8;
const GET_DATA = 4;
const GET_CHILDREN = 8;
const MULTI_READ = 22;
const REPLY_HEADER = 16;
const STEP_HEADER = 9;
const STAT = 68;

const [port, top = '/'] = process.argv.slice(2);
const socket = connect(Number(port), '127.0.0.1').setNoDelay();
const unread = [top];
/** @type {string[]} */
const unlisted = [];
/** @type {{ op: number, paths: string[] }[]} The first entry stands for the handshake. */
const sent = [{ op: 0, paths: [] }];
let xid = 0;

/** @param {number} op @param {string[]} queue */
function send(op, queue) {
  const paths = queue.splice(-ZNODES_PER_REQUEST);
  const request = Buffer.alloc(paths.reduce((sum, path) => sum + path.length + 14, 21));
  request.writeInt32BE(request.length - 4);
  request.writeInt32BE(++xid, 4);
  let at = request.writeInt32BE(MULTI_READ, 8);
  for (const path of paths) {
    request.writeInt32BE(op, at);
    at = request.writeInt32BE(path.length, at + STEP_HEADER);
    at += request.write(path, at, 'latin1') + 1;
  }

  request.fill(0xff, at);
  sent.push({ op, paths });
  socket.write(request);
}

/** @param {Buffer} reply */
function receive(reply) {
  const { op, paths = [] } = sent.shift() ?? {};
  let at = REPLY_HEADER;
  for (const path of paths) {
    const length = reply.readInt32BE(at + STEP_HEADER);
    at += STEP_HEADER + 4;
    if (op === GET_DATA) {
      at += Math.max(length, 0) + STAT;
      const numChildren = reply.readInt32BE(at - 12);
      if (numChildren > 0) unlisted.push(path);
      continue;
    }

    for (let child = 0; child < length; child++) {
      const start = at + 4;
      at = start + reply.readInt32BE(at);
      unread.push(`${path}/${reply.toString('latin1', start, at)}`);
    }
  }

  if (op === GET_DATA) process.stdout.write(`${paths.join('\n')}\n`);
}

let rest = Buffer.alloc(0);
socket.on('data', (chunk) => {
  rest = rest.length > 0 ? Buffer.concat([rest, chunk]) : chunk;
  for (let end; rest.length >= 4 && (end = 4 + rest.readInt32BE()) <= rest.length;) {
    receive(rest.subarray(4, end));
    rest = rest.subarray(end);
  }

  while (sent.length < IN_FLIGHT && unread.length > 0) send(GET_DATA, unread);
  while (sent.length < IN_FLIGHT && unlisted.length > 0) send(GET_CHILDREN, unlisted);
  if (sent.length === 0) socket.destroy();
});

const handshake = Buffer.alloc(49);
handshake.writeInt32BE(45);
handshake.writeInt32BE(30_000, 16); // the session timeout
handshake.writeInt32BE(16, 28); // the length of the password
socket.write(handshake);

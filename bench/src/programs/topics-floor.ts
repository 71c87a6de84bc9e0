// SPDX-License-Identifier: Apache-2.0
/**
 * The least that the jobs of a topic can cost in Node: three members over TCP, one write and one sync for each group,
 * and no elections, checks or state. `node bench/dist/topics-floor.js` prints the messages a second of each job.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fdatasync, mkdtempSync, openSync, readSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** A request is replicated unless it only reads. Its answer is read from a file. Each stands for `count` messages. */
const JOBS = {
  'one publish': { requestLength: 256, answerLength: 8, count: 1, inFlight: 1, isLogged: true },
  'publish 16 KiB': { requestLength: 16 * 16384, answerLength: 8, count: 16, inFlight: 12, isLogged: true },
  backlog: { requestLength: 64, answerLength: 1000 * 256, count: 1000, inFlight: 3, isLogged: false },
  work: { requestLength: 1024, answerLength: 250 * 256, count: 250, inFlight: 4, isLogged: true },
};
type Job = (typeof JOBS)[keyof typeof JOBS];

const DURATION_MS = 2000;
const [, script = '', jobName, path = '', ...followerPorts] = process.argv;

if (jobName === undefined) {
  for (const [name, job] of Object.entries(JOBS)) {
    console.log(`${name}: ${Math.round(await measure(name, job))}`);
  }
} else {
  runMember(JOBS[jobName as keyof typeof JOBS]);
}

async function measure(name: string, job: Job): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-floor-'));
  const start = async (id: number, ports: string[]) => {
    const child = fork(script, [name, join(directory, String(id)), ...ports]);
    return { child, port: String((await once(child, 'message'))[0]) };
  };
  const [first, second] = [await start(1, []), await start(2, [])];
  const leader = await start(0, [first.port, second.port]);
  const socket = dial(leader.port);
  const request = Buffer.alloc(job.requestLength);
  const startMs = performance.now();
  let [length, answerCount] = [0, 0];
  socket.write(Buffer.concat(Array(job.inFlight).fill(request)));
  for await (const chunk of socket) {
    for (length += chunk.length; length >= job.answerLength; length -= job.answerLength, answerCount++) {
      for (let index = 0; index < job.count; index++) {
        await chunk.subarray(0, 256); // the application gets each message by a promise
      }
      socket.write(request);
    }
    if (performance.now() - startMs > DURATION_MS) {
      break;
    }
  }
  const rate = (1000 * answerCount * job.count) / (performance.now() - startMs);
  await Promise.all([leader, first, second].map(({ child }) => child.kill() && once(child, 'exit')));
  rmSync(directory, { recursive: true });
  return rate;
}

function runMember(job: Job): void {
  writeFileSync(`${path}.topic`, Buffer.alloc(job.answerLength));
  const [log, topic] = [openSync(path, 'w'), openSync(`${path}.topic`, 'r')];
  const followers = followerPorts.map(dial);
  const server = createServer({ noDelay: true }, (socket) => {
    let [appended, synced, replicated, answered, isSyncing] = [0, 0, 0, 0, false];
    const answer = (): void => {
      const committed = job.isLogged ? Math.min(synced, replicated) : appended;
      for (; answered + job.requestLength <= committed; answered += job.requestLength) {
        const bytes = Buffer.allocUnsafe(job.answerLength);
        readSync(topic, bytes, 0, bytes.length, 0);
        socket.write(bytes);
      }
    };
    const report = followers.length > 0 ? answer : () => socket.write(Buffer.from(Float64Array.of(synced).buffer));
    const sync = (position = appended): void => {
      if (!isSyncing && position > synced) {
        isSyncing = true;
        fdatasync(log, () => {
          [isSyncing, synced] = [false, position];
          report();
          sync();
        });
      }
    };
    for (const follower of followers) {
      follower.on('data', (bytes) => {
        replicated = Math.max(replicated, bytes.readDoubleLE(bytes.length - 8));
        answer();
      });
    }
    socket.on('error', () => socket.destroy()); // the measurement is over
    socket.on('data', (bytes) => {
      appended += bytes.length;
      if (job.isLogged) {
        followers.forEach((follower) => void follower.write(bytes));
        writeSync(log, bytes);
        sync();
      } else {
        answer();
      }
    });
  }).listen(0, '127.0.0.1', () => process.send?.((server.address() as AddressInfo).port));
}

function dial(port: string): Socket {
  return connect({ host: '127.0.0.1', port: Number(port), noDelay: true });
}

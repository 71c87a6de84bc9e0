// SPDX-License-Identifier: Apache-2.0
/**
 * The hostile client and a flood of handshakes, on real sockets: attacker.ts OPTIONS_AS_JSON. The flood comes from the
 * address of the honest client and knows the member's public key, so it passes the first checks.
 */
import { constants, getPriority, setPriority } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { nodePlatform, type SocketAddress } from '@aeron/core/internal';
import { SeededRandom } from '@aeron/core/internal-testing';
import { SecureEndpoint, testKey } from '@aeron/driver/testing/security-harness';
import { HostileClient } from '../../sim/hostile/hostile-client.ts';
import { typedPayloads } from '../../sim/hostile/typed-payloads.ts';

const MIB = 2 ** 20;
const STEP_MS = 2;
const { ingressPort, port, handshakesPerSecond, movesPerSecond, moves } = JSON.parse(process.argv[2] as string);

// A real attacker has its own machine. This one must not take the cores of the member and the honest client.
const { PRIORITY_LOW } = constants.priority;
setPriority(Math.min(getPriority() + PRIORITY_LOW, PRIORITY_LOW));

const platform = nodePlatform();
const random = new SeededRandom(1);
const keyOf = (name: string) => testKey(platform.cryptography, name);
const ingress: SocketAddress = { family: 'IPv4', address: '127.0.0.1', port: ingressPort };
const end = new SecureEndpoint(platform, '127.0.0.1', [keyOf('hostile'), keyOf('node0')], { port });
const client = new HostileClient({
  socket: end.socket,
  random,
  endpoint: `127.0.0.1:${port}`,
  victim: '127.0.0.9:9',
  ingresses: [ingress],
  archives: [],
  termLengths: [MIB / 16, 16 * MIB, 128 * MIB, 1024 * MIB],
  maxCount: 1000,
  payload: typedPayloads(random, { command: 'add', query: 'get' }, 36_000),
});

const memberEnd = new SecureEndpoint(platform, '127.0.0.1', [keyOf('node0')], { port: 0 });
const unknownPeer = new SecureEndpoint(platform, '127.0.0.1', [keyOf('outsider')], { port: 0 });
const initiations = Array.from({ length: 64 }, () => unknownPeer.initiationFor(memberEnd, random));
const run = Buffer.concat(initiations);
const lengths = Int32Array.from(initiations, ({ length }) => length);
const flood = platform.datagrams.open({ bind: { ...ingress, port: 0 } });

const startMs = performance.now();
let [handshakeCount, moveCount] = [0, 0];
process.on('SIGTERM', () => {
  console.log(
    JSON.stringify({ handshakeCount, moveCount, sessionCount: client.openedCount, rejections: [...client.rejections] }),
  );
  process.exit(0);
});
for (; ; await sleep(STEP_MS)) {
  const nowMs = performance.now() - startMs;
  end.security.onDutyCycle();
  client.step(nowMs);
  if (moveCount < (movesPerSecond * nowMs) / 1000) {
    client.move(moveCount++ === 0 ? 'sessions' : moves && random.pick(moves));
  }
  flood.poll(() => undefined, 0, 1000);
  while (flood.state === 'open' && handshakeCount < (handshakesPerSecond * nowMs) / 1000) {
    flood.sendBatch(run, 0, lengths, Math.min(lengths.length, flood.maxBatchSize), ingress);
    handshakeCount += Math.min(lengths.length, flood.maxBatchSize);
  }
}

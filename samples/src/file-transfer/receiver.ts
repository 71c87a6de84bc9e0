// SPDX-License-Identifier: Apache-2.0
/** The second process: for each route it receives a file, reports the result, then echoes pings until an empty one. */
import { createHash } from 'node:crypto';
import type { Socket } from 'node:net';
import { Aeron, type Publication, type Subscription } from '@aeron/client';
import { ControlledAction } from '@aeron/client/low-level';
import { listen } from './listen.ts';
import {
  type FileOffer,
  type FileReport,
  IPC_CHANNEL,
  PEER_TIMEOUT_MS,
  type Ready,
  ROUTES,
  STREAMS,
} from './protocol.ts';

const POLLS_PER_YIELD = 1000;

const aeronDirectoryName = process.argv[2];
if (aeronDirectoryName === undefined) {
  throw new Error('usage: receiver AERON_DIRECTORY');
}

// The sender holds the other end of this pipe. If it closes, there is nothing left to do. The sender handles Ctrl-C for
// both.
process.stdin.resume().once('end', () => process.exit(1));
(process.stdin as Socket).unref();
process.on('SIGINT', () => undefined);

await using aeron = await Aeron.connect({ aeronDirectoryName, clientName: 'file-receiver' });
const reports = await aeron.addPublication(IPC_CHANNEL, STREAMS.report);

for (const route of ROUTES) {
  const files = await listen(aeron, route, STREAMS.file);
  const pings = await listen(aeron, route, STREAMS.ping);
  const ready: Ready = { fileChannel: files.channel, pingChannel: pings.channel };
  await reports.offerAsync(JSON.stringify(ready), { timeoutMs: PEER_TIMEOUT_MS });

  const { offer, report } = await receiveFile(files.subscription);
  const pongs = await aeron.addExclusivePublication(offer.pongChannel, STREAMS.pong);
  await reports.offerAsync(JSON.stringify(report), { timeoutMs: PEER_TIMEOUT_MS });
  await echoPings(pings.subscription, pongs);
  files.subscription.close();
  pings.subscription.close();
  pongs.close();
}

async function receiveFile(subscription: Subscription): Promise<{ offer: FileOffer; report: FileReport }> {
  const hash = createHash('sha256');
  let offer: FileOffer | undefined;
  let length = 0;
  for await (const message of subscription.messages()) {
    if (offer === undefined) {
      offer = JSON.parse(message.text()) as FileOffer;
    } else {
      hash.update(message.data);
      length += message.data.length;
    }
    if (length >= offer.length) {
      return { offer, report: { length, sha256: hash.digest('hex') } };
    }
  }
  throw new Error('the sender closed its stream before the file was complete');
}

/**
 * Polls without a pause for minimum latency, and returns to the event loop regularly. If a pong can't be sent, the ping
 * is delivered again: the sender can be ready before this publication is connected.
 */
async function echoPings(subscription: Subscription, publication: Publication): Promise<void> {
  let isRunning = true;
  let deadlineMs = Date.now() + PEER_TIMEOUT_MS;
  while (isRunning && Date.now() < deadlineMs) {
    for (let i = 0; i < POLLS_PER_YIELD && isRunning; i++) {
      subscription.controlledPoll((buffer, offset, length) => {
        isRunning = length > 0;
        if (isRunning && publication.offer(buffer, offset, length) < 0) {
          return ControlledAction.ABORT;
        }
        deadlineMs = Date.now() + PEER_TIMEOUT_MS;
        return ControlledAction.CONTINUE;
      }, 1);
    }
    await new Promise(setImmediate);
  }
}

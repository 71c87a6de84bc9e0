// SPDX-License-Identifier: Apache-2.0
/**
 * Streams and recordings whose programs spin. Over IPC, each end is a process. Over UDP, both ends share one thread, so
 * that with the driver there are only as many busy threads as the smallest machine has cores.
 */
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { freemem } from 'node:os';
import { freePort } from '../../../tests/support/ports.ts';
import type { Contender } from '../contenders/contender.ts';
import { newDirectory } from '../contenders/directories.ts';
import { namedValue, type Values } from '../contenders/program.ts';
import type { Durations } from './job.ts';
import { withDriver } from './with-driver.ts';

export type Measure = (contender: Contender, durations: Durations) => Promise<Values>;

const STREAM = { stream: 1001, length: 32 };
const RECORDED_LENGTH = 288;
const HEADER_LENGTH = 32;
const DEFAULT_CONTROL_STREAM_ID = 10;

export function ipcRate(kind: 'offer' | 'exclusive'): Measure {
  return (contender, { warmUpMs, windowMs, touchedBytes }) => {
    touchMemory(touchedBytes);
    return withDriver(contender, {}, async (start) => {
      const place = { ...STREAM, channel: 'aeron:ipc' };
      const subscriber = start('subscriber', { ...place, warmUpMs, windowMs });
      const publisher = start('publisher', { ...place, kind });
      const [result] = await Promise.all([subscriber.result(), publisher.result()]);
      return { [`ipc.rate.${kind}.32.1x1.poll`]: kiloRate(result) / 1e3 };
    });
  };
}

export const ipcRoundTrips: Measure = (contender, { warmUpPings: warmUpCount, pings: count }) =>
  withDriver(contender, {}, async (start) => {
    const place = { channel: 'aeron:ipc', pingStream: 1002, pongStream: 1003 };
    const pong = start('pong', place);
    const ping = start('ping', { ...place, length: STREAM.length, warmUpCount, count });
    const [result] = await Promise.all([ping.result(), pong.result()]);
    return percentilesUs('ipc.ping.32', result);
  });

export const udpRate: Measure = (contender, { warmUpMs, windowMs }) =>
  withDriver(contender, {}, async (start) => {
    const channel = await udpChannel();
    const args = { ...STREAM, publish: channel, subscribe: channel, kind: 'offer', warmUpMs, windowMs };
    return { 'udp.rate.32.1408': kiloRate(await start('duplex', args).result()) };
  });

export const udpRoundTrips: Measure = (contender, { warmUpMs, windowMs }) =>
  withDriver(contender, {}, async (start) => {
    const args = { ...STREAM, there: await udpChannel(), back: await udpChannel(), everyUs: 0, warmUpMs, windowMs };
    return percentilesUs('udp.ping.32.1408', await start('circuit', args).result());
  });

export const recordAndReplay: Measure = (contender, { recordedBytes, touchedBytes }) => {
  touchMemory(touchedBytes);
  return withDriver(contender, {}, async (start) => {
    const directory = newDirectory('archive');
    const archive = start('archive', { archive: directory, controlStream: DEFAULT_CONTROL_STREAM_ID });
    try {
      const count = Math.floor(recordedBytes / (RECORDED_LENGTH + HEADER_LENGTH));
      // The program also measures the delay of a recording. That figure is not published, so a few samples suffice.
      const result = await start('recording', {
        length: RECORDED_LENGTH,
        count,
        warmUpCount: count,
        delays: 100,
      }).result();
      return {
        'archive.288.record': 1e6 / namedValue(result, 'recordNs'),
        'archive.288.replay': 1e6 / namedValue(result, 'replayNs'),
      };
    } catch (error) {
      throw archive.hasEnded ? new Error(archive.errorOutput(), { cause: error }) : error;
    } finally {
      await archive.stop();
      rmSync(directory, { recursive: true, force: true });
    }
  });
};

async function udpChannel(): Promise<string> {
  return `aeron:udp?endpoint=127.0.0.1:${await freePort()}|mtu=1408`;
}

/** Thousands of messages per second. */
function kiloRate(result: Values): number {
  return (namedValue(result, 'count') * 1e6) / namedValue(result, 'elapsedNs');
}

function percentilesUs(id: string, result: Values): Values {
  return Object.fromEntries(['p50', 'p99', 'p99.9'].map((name) => [`${id}.${name}`, namedValue(result, name) / 1e3]));
}

/**
 * Writes and frees memory, so that all contenders start alike. A virtual machine returns unused pages to its host, and
 * the next write to them is about four times as slow. This matters where many new pages are used after the warm-up.
 */
function touchMemory(length: number): void {
  if (length > 0) {
    execFileSync(process.execPath, ['--eval', `Buffer.alloc(${Math.floor(Math.min(length, freemem() / 2))}, 1)`]);
  }
}

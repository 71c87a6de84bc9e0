// SPDX-License-Identifier: Apache-2.0
/**
 * Sends a file to another process through a media driver, over shared memory and then over UDP, and verifies that it
 * arrived. Then an archive records it, and replays it to a subscriber that joins late. `npm start -- FILE` sends that
 * file instead of the running Node executable.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { type FileHandle, open } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Aeron, type Subscription } from '@aeron/client';
import { MediaDriver } from '@aeron/driver';
import { AeronView } from '@aeron/view';
import { listen } from './file-transfer/listen.ts';
import {
  type FileOffer,
  type FileReport,
  IPC_CHANNEL,
  PEER_TIMEOUT_MS,
  type Ready,
  ROUTES,
  type Route,
  STREAMS,
} from './file-transfer/protocol.ts';
import { recordAndReplay } from './file-transfer/record-and-replay.ts';
import { describeRoundTrips, measureRoundTrips } from './file-transfer/round-trips.ts';
import { type FileToSend, sendFile } from './file-transfer/send-file.ts';
import { describeFailure } from './support/program.ts';

const USAGE = 'usage: npm start -- [FILE]';
const FAILED = 1;
const BAD_USAGE = 2;
/** The exit code that shells use for a process stopped with Ctrl-C. */
const INTERRUPTED = 130;
const MEBIBYTE = 1024 * 1024;
/** Digits of a checksum that are printed. */
const SHORT_HASH_LENGTH = 16;

interface Job extends FileToSend {
  readonly aeron: Aeron;
  readonly aeronDirectoryName: string;
  readonly reports: Subscription;
  /** Aborted if the transfer can't continue. */
  readonly signal: AbortSignal;
}

/** The abort reason after a signal, or if the reader of standard output has exited. */
class Interruption extends Error {}

process.exitCode = await main(process.argv.slice(2));

async function main([file = process.execPath, ...rest]: string[]): Promise<number> {
  if (file.startsWith('-') || rest.length > 0) {
    console.error(USAGE);
    return BAD_USAGE;
  }
  const path = resolve(file);
  const handle = await open(path, 'r').catch((error: NodeJS.ErrnoException) => error);
  if (handle instanceof Error) {
    console.error(`cannot read the file: ${path} (${handle.code})`);
    return BAD_USAGE;
  }
  try {
    const info = await handle.stat();
    if (!info.isFile()) {
      console.error(`not a file: ${path}`);
      return BAD_USAGE;
    }
    return await runDriverAndTransfer(path, handle, info.size);
  } finally {
    await handle.close();
  }
}

async function runDriverAndTransfer(path: string, handle: FileHandle, length: number): Promise<number> {
  const stopping = new AbortController();
  abortWhenInterrupted(stopping);
  try {
    await using driver = await MediaDriver.launchEmbedded();
    console.log(`media driver in ${driver.aeronDirectoryName}`);
    const { aeronDirectoryName } = driver;
    await using view = await AeronView.launch({ directories: [aeronDirectoryName] });
    console.log(`Watch it live at ${view.url} (it repeats while you watch)`);
    await using aeron = await Aeron.connect({ aeronDirectoryName, clientName: 'file-sender' });
    const reports = await aeron.addSubscription(IPC_CHANNEL, STREAMS.report);
    const job: Job = { aeron, aeronDirectoryName, reports, path, handle, length, signal: stopping.signal };
    let isIntact: boolean;
    do {
      isIntact = await runOnce(job, stopping);
    } while (isIntact && view.isWatched);
    return isIntact ? 0 : FAILED;
  } catch (error) {
    if (error instanceof Interruption) {
      return INTERRUPTED;
    }
    console.error(`file-transfer: ${describeFailure(error)}`);
    return FAILED;
  }
}

/** @returns whether the file arrived intact each time. */
async function runOnce(job: Job, stopping: AbortController): Promise<boolean> {
  const receiver = startReceiver(job.aeronDirectoryName, stopping);
  try {
    return (await transferOverAllRoutes(job)) && (await replayToLateSubscriber(job));
  } finally {
    receiver.removeAllListeners('exit').kill();
  }
}

/**
 * SIGINT and SIGTERM stop the transfer cleanly, so that no files remain in shared memory. The listeners stay, because
 * under npm one Ctrl-C can arrive twice.
 */
function abortWhenInterrupted(stopping: AbortController): void {
  const interrupt = (): void => stopping.abort(new Interruption());
  process.on('SIGINT', interrupt);
  process.on('SIGTERM', interrupt);
  process.stdout.on('error', interrupt); // for example when piped into `head`
}

/** @returns whether the file arrived intact each time. */
async function transferOverAllRoutes(job: Job): Promise<boolean> {
  let isIntact = true;
  for (const route of ROUTES) {
    isIntact = (await transfer(job, route)) && isIntact;
  }
  return isIntact;
}

/** @returns whether the file arrived intact. */
async function transfer(job: Job, route: Route): Promise<boolean> {
  const { aeron, path, length, signal } = job;
  const ready = await nextReport<Ready>(job);
  const files = await aeron.addExclusivePublication(ready.fileChannel, STREAMS.file);
  const pings = await aeron.addExclusivePublication(ready.pingChannel, STREAMS.ping);
  const pongs = await listen(aeron, route, STREAMS.pong);

  console.log(`\n${route}: sending ${path} (${length} bytes) to another process over ${ready.fileChannel}`);
  const startMs = performance.now();
  const offer: FileOffer = { name: basename(path), length, pongChannel: pongs.channel };
  await files.offerAsync(JSON.stringify(offer), { timeoutMs: PEER_TIMEOUT_MS, signal });
  const sentSha256 = await sendFile(files, job, signal);
  const report = await nextReport<FileReport>(job);
  printRate(length, startMs);

  await pongs.subscription.waitForConnection({ timeoutMs: PEER_TIMEOUT_MS, signal });
  console.log(describeRoundTrips(await measureRoundTrips(pings, pongs.subscription, route, signal)));
  const isIntact = printComparison('file', { length, sha256: sentSha256 }, report);
  files.close();
  pings.close();
  pongs.subscription.close();
  return isIntact;
}

/** @returns whether the subscriber received the same content. */
async function replayToLateSubscriber(job: Job): Promise<boolean> {
  console.log(
    '\nArchive: recording the same file, and replaying it to a subscriber that joins after the publisher closed. The throughput includes both steps',
  );
  const startMs = performance.now();
  const { sentSha256, replayed } = await recordAndReplay(job, job, job.signal);
  printRate(2 * job.length, startMs);
  return printComparison('replay', { length: job.length, sha256: sentSha256 }, replayed);
}

function printRate(length: number, startMs: number): void {
  const seconds = (performance.now() - startMs) / 1000;
  const mebibytes = length / MEBIBYTE;
  console.log(`${mebibytes.toFixed(1)} MiB in ${seconds.toFixed(2)} s: ${(mebibytes / seconds).toFixed(0)} MiB/s`);
}

/** @returns whether both are the same. */
function printComparison(what: string, sent: FileReport, received: FileReport): boolean {
  const isIntact = received.sha256 === sent.sha256 && received.length === sent.length;
  console.log(
    isIntact
      ? `The ${what} arrived intact: sha256 ${sent.sha256.slice(0, SHORT_HASH_LENGTH)}…`
      : `The ${what} did NOT arrive intact: ${received.length} of ${sent.length} bytes, sha256 ${received.sha256}, not ${sent.sha256}`,
  );
  return isIntact;
}

async function nextReport<T>({ reports, signal }: Job): Promise<T> {
  const ending = AbortSignal.any([signal, AbortSignal.timeout(PEER_TIMEOUT_MS)]);
  for await (const message of reports.messages({ signal: ending })) {
    return JSON.parse(message.text()) as T;
  }
  throw new Error('the receiver closed its stream without a report');
}

function startReceiver(aeronDirectoryName: string, stopping: AbortController): ChildProcess {
  const script = fileURLToPath(new URL('./file-transfer-receiver.js', import.meta.url));
  const receiver = spawn(process.execPath, [script, aeronDirectoryName], { stdio: ['pipe', 'inherit', 'inherit'] });
  receiver.once('error', (error) => stopping.abort(error));
  receiver.once('exit', (code, signal) => {
    if (code !== 0) {
      stopping.abort(new Error(`the receiving process exited early: ${signal ?? `exit code ${code}`}`));
    }
  });
  return receiver;
}

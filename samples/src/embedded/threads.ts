// SPDX-License-Identifier: Apache-2.0
/**
 * Runs samples that consist of several programs. Each part runs in a worker thread with its own client, because a
 * client can be used only in the thread that connected it.
 */
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import type { SampleOptions } from '../options/parse-options.ts';
import { connect, launchEmbedded, type Session } from '../support/connect.ts';
import { INTERRUPTED, runProgram } from '../support/program.ts';

/** The work of one thread. It returns when the work is done or `session.stopping` is aborted. */
export type Part = (session: Session, options: SampleOptions) => Promise<void>;

export interface ThreadedProgram {
  readonly name: string;
  /** Module that each thread runs: `import.meta.url`. */
  readonly module: string;
  readonly parse: () => SampleOptions;
  /** They run at the same time. The program exits when all have returned. */
  readonly parts: Readonly<Record<string, Part>>;
}

interface PartData {
  readonly part: string;
  readonly options: SampleOptions;
}

/** Runs a program: the driver in the main thread, and one part in each worker thread. */
export async function runThreads(program: ThreadedProgram): Promise<void> {
  await (isMainThread ? runMain(program) : runPart(program, workerData as PartData));
}

function runMain({ name, module, parse, parts }: ThreadedProgram): Promise<void> {
  return runProgram(name, async (interruption) => {
    const given = parse();
    await using driver = await launchEmbedded(given);
    const options: SampleOptions = { ...given, aeronDirectoryName: driver.aeronDirectoryName };
    const threads = Object.keys(parts).map(
      (part) => new Worker(new URL(module), { workerData: { part, options } satisfies PartData }),
    );
    const stop = (): void => {
      for (const thread of threads) {
        thread.postMessage(INTERRUPTED);
      }
    };
    interruption.addEventListener('abort', stop);
    const results = await Promise.allSettled(
      threads.map((thread) =>
        endOf(thread).catch((error: unknown) => {
          stop();
          throw error;
        }),
      ),
    );
    const failure = results.find((result) => result.status === 'rejected');
    if (failure !== undefined) {
      throw failure.reason;
    }
  });
}

async function runPart({ name, parts }: ThreadedProgram, { part, options }: PartData): Promise<void> {
  const controller = new AbortController();
  parentPort?.on('message', (reason) => controller.abort(reason));
  try {
    const run = parts[part];
    if (run === undefined) {
      throw new Error(`unknown part: ${name} ${part}`);
    }
    await using session = await connect(options, controller.signal);
    await run(session, options);
  } catch (error) {
    if (controller.signal.reason !== INTERRUPTED) {
      throw error;
    }
  } finally {
    parentPort?.close();
  }
}

function endOf(thread: Worker): Promise<void> {
  return new Promise((resolve, reject) => {
    thread.once('error', reject);
    thread.once('exit', (status) => {
      if (status === 0) {
        resolve();
      } else {
        reject(new Error(`thread exited with code ${status}`));
      }
    });
  });
}

// SPDX-License-Identifier: Apache-2.0
/**
 * A process with Java archives and archive clients: interop.ArchivePeers. The tests of a file share one,
 * since it takes long to start.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { peerArguments } from '../../support/java-jar.ts';
import { collect, JavaPeer } from '../../support/java-peer.ts';
import { JAVA_AERON_VERSION } from '../../support/java-versions.ts';

/** The version of Java Aeron whose archive is tested. */
export const ARCHIVE_VERSION = JAVA_AERON_VERSION;

export class JavaHost {
  readonly #process: ChildProcess;
  readonly #port: number;
  readonly #errorOutput: () => string;

  private constructor(process: ChildProcess, port: number, errorOutput: () => string) {
    this.#process = process;
    this.#port = port;
    this.#errorOutput = errorOutput;
  }

  static async start(): Promise<JavaHost> {
    const child = spawn('java', peerArguments(ARCHIVE_VERSION, 'ArchivePeers'), { stdio: ['pipe', 'pipe', 'pipe'] });
    const errorOutput = collect(child.stderr);
    const [port] = await Promise.race([once(createInterface({ input: child.stdout }), 'line'), once(child, 'exit')]);
    if (child.exitCode !== null) {
      throw new Error(`the Java process has ended: ${errorOutput()}`);
    }
    return new JavaHost(child, Number(port), errorOutput);
  }

  /** A thread with archives and clients of its own. */
  async connect(): Promise<JavaPeer> {
    const socket = connect({ port: this.#port, host: '127.0.0.1', noDelay: true });
    await once(socket, 'connect');
    return JavaPeer.over({
      process: this.#process,
      commands: socket,
      answers: socket,
      ended: new Promise((resolve) => socket.once('close', resolve)),
      errorOutput: this.#errorOutput,
    });
  }

  /** Kills the process. */
  async kill(): Promise<void> {
    if (this.#process.exitCode === null && this.#process.signalCode === null) {
      const exited = once(this.#process, 'exit');
      this.#process.kill('SIGKILL');
      await exited;
    }
  }
}

let shared: Promise<JavaHost> | undefined;

/** The process that the tests of a file share. It ends after the last of them. */
export function sharedHost(): Promise<JavaHost> {
  shared ??= JavaHost.start();
  return shared;
}

afterAll(async () => {
  await (await shared)?.kill();
});

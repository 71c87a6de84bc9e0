// SPDX-License-Identifier: Apache-2.0
/**
 * A process with Java archives and archive clients: interop.ArchivePeers. The tests of a file share one,
 * since it takes long to start.
 */

import { once } from 'node:events';
import { connect } from 'node:net';
import { Subprocess } from '../../../support/child.ts';
import { peerArguments } from '../../support/java-jar.ts';
import { JavaPeer } from '../../support/java-peer.ts';
import { JAVA_AERON_VERSION } from '../../support/java-versions.ts';

/** The version of Java Aeron whose archive is tested. */
export const ARCHIVE_VERSION = JAVA_AERON_VERSION;

export class JavaHost {
  readonly #process: Subprocess;
  readonly #port: number;

  private constructor(process: Subprocess, port: number) {
    this.#process = process;
    this.#port = port;
  }

  static async start(): Promise<JavaHost> {
    const child = new Subprocess('java', peerArguments(ARCHIVE_VERSION, 'ArchivePeers'));
    await child.untilPrinted(/^\d+\r?\n/m);
    return new JavaHost(child, Number.parseInt(child.stdout, 10));
  }

  /** A thread with its own archives and clients. */
  async connect(): Promise<JavaPeer> {
    const socket = connect({ port: this.#port, host: '127.0.0.1', noDelay: true });
    await once(socket, 'connect');
    return JavaPeer.over({
      process: this.#process,
      commands: socket,
      responses: socket,
      ended: new Promise((resolve) => socket.once('close', resolve)),
    });
  }

  /** Kills the process. */
  async kill(): Promise<void> {
    await this.#process.kill();
  }
}

let shared: Promise<JavaHost> | undefined;

/** The process that the tests of a file share. It exits after the last of them. */
export function sharedHost(): Promise<JavaHost> {
  shared ??= JavaHost.start();
  return shared;
}

afterAll(async () => {
  await (await shared)?.kill();
});

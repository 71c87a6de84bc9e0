// SPDX-License-Identifier: Apache-2.0
/** A process with the Java side of a test. It executes one command per line. */
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { Subprocess } from '../../support/child.ts';
import { type PeerClass, peerArguments } from './java-jar.ts';

const RESPONSE_DEADLINE_MS = 90_000;
const END_LIMIT_MS = 40_000;

/** Java Aeron rejected the command: `kind` is the simple name of its exception. */
export class RejectionByJava extends Error {
  override readonly name = 'RejectionByJava';
  readonly kind: string;

  constructor(kind: string, message: string) {
    super(`${kind}: ${message}`);
    this.kind = kind;
  }
}

/** Where a peer runs and how it is reached. */
export interface PeerConnection {
  /** It may have other peers, too. */
  readonly process: Subprocess;
  readonly commands: Writable;
  readonly responses: Readable;
  /** Settles when the peer has exited. */
  readonly ended: Promise<unknown>;
}

interface Waiting {
  readonly onLine: (line: string) => void;
  readonly onEnd: () => void;
}

export class JavaPeer {
  readonly process: Subprocess;
  readonly #connection: PeerConnection;
  #waiting: Waiting[] = [];
  #hasEnded = false;

  private constructor(connection: PeerConnection) {
    const { process, responses, commands } = connection;
    this.process = process;
    this.#connection = connection;
    commands.on('error', () => undefined); // it may exit while it is written to
    const lines = createInterface({ input: responses });
    lines.on('line', (line) => this.#waiting.shift()?.onLine(line));
    lines.once('close', () => {
      this.#hasEnded = true;
      for (const { onEnd } of this.#waiting.splice(0)) {
        onEnd();
      }
    });
  }

  /** Starts a process for a peer. */
  static start(aeronVersion: string, mainClass?: PeerClass): Promise<JavaPeer> {
    const child = new Subprocess('java', peerArguments(aeronVersion, mainClass));
    return JavaPeer.over({
      process: child,
      commands: child.process.stdin as Writable,
      responses: child.process.stdout as Readable,
      ended: child.exited,
    });
  }

  /** The peer behind a connection, as soon as it listens. */
  static async over(connection: PeerConnection): Promise<JavaPeer> {
    const peer = new JavaPeer(connection);
    const first = await peer.#nextLine('start');
    if (first !== 'ready') {
      throw new Error(`the Java peer said: ${first} ${peer.process.stderr}`);
    }
    return peer;
  }

  /** Runs one command. @returns its values. @throws RejectionByJava when Java Aeron rejects it. */
  async call(command: string, ...args: (string | number)[]): Promise<string[]> {
    const response = this.#nextLine(command);
    this.#connection.commands.write(`${[command, ...args].join('\t')}\n`);
    const [status, ...values] = (await response).split('\t');
    if (status === 'err') {
      throw new RejectionByJava(values[0] ?? '', values[1] ?? '');
    }
    return values;
  }

  /** Stops the peer gracefully. Its process is killed if it does not exit. */
  async stop(): Promise<void> {
    const { commands, ended } = this.#connection;
    commands.end();
    const timer = setTimeout(() => this.process.signal('SIGKILL'), END_LIMIT_MS);
    await ended;
    clearTimeout(timer);
  }

  /** Kills the process. */
  async kill(): Promise<void> {
    this.process.signal('SIGKILL');
    await this.#connection.ended;
  }

  #nextLine(command: string): Promise<string> {
    return new Promise((resolve, reject) => {
      const fail = (why: string): void => {
        clearTimeout(timer);
        const output = this.process.stderr.slice(-2000);
        reject(new Error(`${command}: the Java peer ${why} ${output}`));
      };
      const timer = setTimeout(() => fail(`gave no response within ${RESPONSE_DEADLINE_MS} ms`), RESPONSE_DEADLINE_MS);
      if (this.#hasEnded) {
        fail('has ended');
        return;
      }
      this.#waiting.push({
        onLine: (line) => {
          clearTimeout(timer);
          resolve(line);
        },
        onEnd: () => fail('ended'),
      });
    });
  }
}

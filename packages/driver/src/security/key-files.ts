// SPDX-License-Identifier: Apache-2.0
/** Reads key file and peers file: at the start, and then in the native-resource agent, which may block. */
import { AeronError, ConfigurationError, type Files, toError } from '@aeron/core/internal';
import { type PeerEntry, parsePeers, parsePrivateKey } from './key-text.ts';

/** Room for about 15,000 keys. */
export const KEY_FILE_LENGTH_MAX = 1024 * 1024;

export interface KeyPaths {
  readonly securityKeyFile: string;
  readonly securityPeersFile: string;
}

/** The content of both files. Plain data. */
export interface Keys {
  /** In base64. */
  readonly privateKey: string;
  readonly peers: readonly PeerEntry[];
}

/** @throws ConfigurationError if a file is missing, malformed, or open to other users. */
export function readKeys(files: Files, paths: KeyPaths): Keys {
  const privateKey = readPrivateKey(files, paths.securityKeyFile);
  const { peers, problems } = parsePeers(readPeersText(files, paths.securityPeersFile));
  if (problems.length > 0) {
    throw new ConfigurationError(peersProblem(paths.securityPeersFile, problems));
  }
  return { privateKey, peers };
}

/** @returns the key in base64. @throws ConfigurationError as `readKeys`. */
export function readPrivateKey(files: Files, path: string): string {
  const advice = 'other users have access to the private key. Run chmod 600 on it';
  const key = parsePrivateKey(readText(files, 'aeron.security.key.file', path, 0o077, advice));
  if (key === undefined) {
    throw new ConfigurationError(`aeron.security.key.file=${path}: this is no private key from \`aeron-key new\``);
  }
  return key;
}

/** Finds changes of the files. A mistake in one file or line must not keep a revocation in another from taking effect. */
export class KeyFileWatch {
  readonly #files: Files;
  readonly #paths: KeyPaths;
  readonly #onProblem: (error: Error) => void;
  #keys: Keys;
  #peersText: string | undefined;
  #lastProblems: readonly string[] = [];

  constructor(files: Files, paths: KeyPaths, keys: Keys, onProblem: (error: Error) => void) {
    this.#files = files;
    this.#paths = paths;
    this.#keys = keys;
    this.#onProblem = onProblem;
  }

  /** Reports a problem once, when it appears. @returns the keys if they may have changed. */
  check(): Keys | undefined {
    const { securityKeyFile, securityPeersFile } = this.#paths;
    const before = this.#keys;
    const problems: string[] = [];
    const attempt = (read: () => string): string | undefined => {
      try {
        return read();
      } catch (error) {
        problems.push(`${toError(error).message}. The driver goes on with what the file contained before.`);
        return undefined;
      }
    };
    const privateKey = attempt(() => readPrivateKey(this.#files, securityKeyFile)) ?? before.privateKey;
    const text = attempt(() => readPeersText(this.#files, securityPeersFile));
    let { peers } = before;
    if (text !== undefined && text !== this.#peersText) {
      const parsed = parsePeers(text);
      this.#peersText = text;
      peers = parsed.peers;
      if (parsed.problems.length > 0) {
        problems.push(`${peersProblem(securityPeersFile, parsed.problems)}. These keys are not trusted.`);
      }
    }
    for (const problem of problems.filter((each) => !this.#lastProblems.includes(each))) {
      this.#onProblem(new AeronError('SECURITY', problem, { category: 'ERROR' }));
    }
    this.#lastProblems = problems;
    this.#keys = { privateKey, peers };
    return privateKey === before.privateKey && peers === before.peers ? undefined : this.#keys;
  }
}

function readPeersText(files: Files, path: string): string {
  return readText(files, 'aeron.security.peers.file', path, 0o002, 'all users can add keys. Run chmod o-w on it');
}

function peersProblem(path: string, problems: readonly string[]): string {
  return `aeron.security.peers.file=${path}: ${problems.slice(0, 5).join('; ')}`;
}

function readText(files: Files, setting: string, path: string, forbiddenBits: number, advice: string): string {
  try {
    if (files.kind(path) !== 'file') {
      throw new Error('there is no such file');
    }
    const bits = files.permissions(path) ?? 0;
    if ((bits & forbiddenBits) !== 0) {
      throw new Error(`mode=${bits.toString(8)}: ${advice}`);
    }
    const content = files.length(path) > KEY_FILE_LENGTH_MAX ? undefined : files.read(path);
    if (content === undefined || content.length > KEY_FILE_LENGTH_MAX) {
      throw new Error(`the file is longer than ${KEY_FILE_LENGTH_MAX} bytes`);
    }
    return new TextDecoder().decode(content);
  } catch (cause) {
    throw new ConfigurationError(`${setting}=${path}: ${toError(cause).message}`);
  }
}

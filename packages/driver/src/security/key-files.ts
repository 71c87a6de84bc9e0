// SPDX-License-Identifier: Apache-2.0
/** Reads key file and peers file: at the start, and then in the native-resource agent, which may block. */

import {
  describeCluster,
  describePeer,
  distinctClusters,
  formatPeer,
  type KeyFile,
  type PeerEntry,
  parsePeers,
  parsePrivateKey,
} from '@aeron/codecs/internal';
import {
  AeronError,
  type ComponentLogger,
  ConfigurationError,
  checkFormatVersion,
  type Files,
  FORMATS,
  type MessageText,
  type OpenFile,
  type Platform,
  parseFormatVersion,
  plainText,
  toError,
  withFields,
} from '@aeron/core/internal';

/** Room for about 15,000 keys. */
export const KEY_FILE_LENGTH_MAX = 1024 * 1024;

export interface KeyPaths {
  readonly securityKeyFile: string;
  readonly securityPeersFile: string;
}

/** The content of both files. Plain data. */
export interface Keys extends KeyFile {
  readonly peers: readonly PeerEntry[];
}

/** @throws ConfigurationError if a file is missing, malformed, or open to other users. */
export function readKeys(files: Files, paths: KeyPaths): Keys {
  const own = readPrivateKey(files, paths.securityKeyFile);
  const { peers, problems } = parsePeers(readPeersText(files, paths.securityPeersFile));
  if (problems.length > 0) {
    throw new ConfigurationError(peersProblem(paths.securityPeersFile, problems));
  }
  const clusters = distinctClusters(peers);
  if (clusters.length > 0 && !clusters.includes(own.cluster)) {
    const details = `clusterOfKey=${describeCluster(own.cluster)} clustersInFile=${clusters.map(describeCluster)}`;
    const problem = `the file has no key of the cluster to which ${paths.securityKeyFile} belongs: ${details}`;
    throw new ConfigurationError(peersProblem(paths.securityPeersFile, [problem]));
  }
  return { ...own, peers };
}

/** @throws ConfigurationError as `readKeys`. */
export function readPrivateKey(files: Files, path: string): KeyFile {
  // The file's group may have read access, because a mounted secret belongs to root, and the process reads it through
  // the group.
  const advice =
    'other users have access to the private key. Run chmod 600 on it. For a Kubernetes Secret, set defaultMode: 0400 and an fsGroup';
  const text = readText(files, 'aeron.security.key.file', path, 0o037, advice);
  checkFormatVersion(FORMATS.privateKey, parseFormatVersion(FORMATS.privateKey, text), `path=${path}`);
  const key = parsePrivateKey(text);
  if (key === undefined) {
    throw new ConfigurationError(
      withFields`aeron.security.key.file=${path}: this is no private key from \`aeron-key new\``,
    );
  }
  return key;
}

type WatchPlatform = Pick<Platform, 'files' | 'cryptography'>;

interface WatchHooks {
  readonly onError: (error: Error) => void;
  readonly logger: ComponentLogger;
}

/**
 * Detects changes of the key file and the peers file. A mistake in one file or line must not prevent a revocation in
 * another file or line from taking effect.
 */
export class KeyFileWatch {
  readonly #platform: WatchPlatform;
  readonly #paths: KeyPaths;
  readonly #hooks: WatchHooks;
  #keys: Keys;
  #peersText: string | undefined;
  #lastProblems: readonly string[] = [];
  #hasInvalidLines = false;
  #resolveProblem: ((message: string) => void) | undefined;

  constructor(platform: WatchPlatform, paths: KeyPaths, keys: Keys, hooks: WatchHooks) {
    this.#platform = platform;
    this.#paths = paths;
    this.#keys = keys;
    this.#hooks = hooks;
  }

  /** Reports a problem once, when it appears. @returns the keys if they may have changed. */
  check(): Keys | undefined {
    const { securityKeyFile, securityPeersFile } = this.#paths;
    const { files } = this.#platform;
    const before = this.#keys;
    const problems: MessageText[] = [];
    const attempt = (read: () => string): string | undefined => {
      try {
        return read();
      } catch (error) {
        problems.push(`${toError(error).message}. The driver goes on with what the file contained before.`);
        return undefined;
      }
    };
    const privateKey = attempt(() => this.#readPrivateKey()) ?? before.privateKey;
    const readPeers = (): string | undefined => attempt(() => readPeersText(files, securityPeersFile));
    const text = readPeers();
    problems.push(...detectReplacedFiles(files, 'aeron.security.key.file', securityKeyFile));
    problems.push(...detectReplacedFiles(files, 'aeron.security.peers.file', securityPeersFile));
    let { peers } = before;
    // Read the peers file twice, because it is edited in place. If the two texts differ, an edit is in progress, and
    // the change is left for the next check.
    if (text !== undefined && text !== this.#peersText && text === readPeers()) {
      const parsed = parsePeers(text);
      this.#peersText = text;
      peers = parsed.peers;
      this.#logChanges(before.peers, peers);
      this.#hasInvalidLines = parsed.problems.length > 0;
      if (this.#hasInvalidLines) {
        problems.push(withFields`${peersProblem(securityPeersFile, parsed.problems)}. These keys are not trusted.`);
      }
    }
    this.#report(problems);
    this.#keys = { ...before, privateKey, peers };
    return privateKey === before.privateKey && peers === before.peers ? undefined : this.#keys;
  }

  #report(problems: readonly MessageText[]): void {
    for (const problem of problems.filter((each) => !this.#lastProblems.includes(plainText(each)))) {
      this.#resolveProblem ??= this.#hooks.logger.beginProblem('SECURITY');
      this.#hooks.onError(new AeronError('SECURITY', problem, { category: 'ERROR' }));
    }
    this.#lastProblems = problems.map(plainText);
    if (problems.length === 0 && !this.#hasInvalidLines) {
      this.#resolveProblem?.('the key file and the peers file are valid again');
      this.#resolveProblem = undefined;
    }
  }

  /** Refuses the key of another cluster, because it would move the clients of this driver to that cluster. */
  #readPrivateKey(): string {
    const path = this.#paths.securityKeyFile;
    const { privateKey, cluster } = readPrivateKey(this.#platform.files, path);
    if (cluster !== this.#keys.cluster) {
      const details = withFields`cluster=${describeCluster(cluster)} expected=${describeCluster(this.#keys.cluster)}`;
      throw new ConfigurationError(
        withFields`aeron.security.key.file=${path}: the new key is for another cluster: ${details}`,
      );
    }
    return privateKey;
  }

  #logChanges(before: readonly PeerEntry[], now: readonly PeerEntry[]): void {
    const log = (what: string, entry: PeerEntry): void =>
      this.#hooks.logger.log('KEYS_CHANGED', `key ${what}: ${describePeer(this.#platform.cryptography, entry)}`);
    const left = new Map(before.map((entry) => [entry.key, entry]));
    for (const entry of now) {
      const old = left.get(entry.key);
      left.delete(entry.key);
      if (old === undefined || formatPeer(old) !== formatPeer(entry)) {
        log(old === undefined ? 'added' : 'changed', entry);
      }
    }
    for (const entry of left.values()) {
      log('revoked', entry);
    }
  }
}

/**
 * Detects that a file mounted into a container was replaced outside. The container then keeps seeing the old file,
 * whose link count is 0. The file is opened twice, because an ordinary file also shows a link count of 0 if it happens
 * to be replaced while it is open.
 */
function detectReplacedFiles(files: Files, setting: string, path: string): string[] {
  const hasName = (): boolean => {
    let file: OpenFile | undefined;
    try {
      file = files.open(path, 'read');
      return file.linkCount() > 0;
    } catch {
      return true; // the attempt to read the file has already reported the problem
    } finally {
      file?.close();
    }
  };
  const problem =
    'the mounted file was replaced outside, so this driver sees no changes, and no revocations. ' +
    'Restart the container, and mount the directory instead of the file (in Kubernetes: without subPath)';
  return hasName() || hasName() ? [] : [`${setting}=${path}: ${problem}`];
}

function readPeersText(files: Files, path: string): string {
  const text = readText(files, 'aeron.security.peers.file', path, 0o002, 'all users can add keys. Run chmod o-w on it');
  checkFormatVersion(FORMATS.peers, parseFormatVersion(FORMATS.peers, text), `path=${path}`);
  return text;
}

function peersProblem(path: string, problems: readonly string[]): MessageText {
  return withFields`aeron.security.peers.file=${path}: ${problems.slice(0, 5).join('; ')}`;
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

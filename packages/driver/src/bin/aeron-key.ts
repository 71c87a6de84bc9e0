#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The aeron-key command: generates transport security keys and their tokens, and edits the peers file. */
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { basename } from 'node:path';
import {
  decodeKey,
  describeCluster,
  describePeer,
  distinctClusters,
  encodeKey,
  fingerprintOf,
  formatPeer,
  formatPrivateKey,
  KEY_ROLES,
  type PeerEntry,
  parsePeer,
  parsePeers,
} from '@aeron/codecs/internal';
import {
  AeronError,
  ConfigurationError,
  checkFormatVersion,
  choice,
  decodeTextFile,
  durationInMs,
  FORMATS,
  findCommand,
  list,
  namingPath,
  nodePlatform,
  type OpenFile,
  parseFormatVersion,
  settingsTable,
  text,
  toError,
  withFields,
} from '@aeron/core/internal';
import { type ProgramContext, runProgram } from '@aeron/core/internal-program';
import { readPrivateKey } from '../security/key-files.ts';
import { KEY_LENGTH } from '../security/noise.ts';
import { issueToken } from '../tools/issue-token.ts';

const { cryptography, files } = nodePlatform();

const LOCK_TIMEOUT_MS = 10_000;
const LOCK_RETRY_DELAY_MS = 10;

const ROLES_HELP =
  'A client may call services and use its own recordings. A replica, such as a backup or a standby, may also read all data. A member has all permissions';

const settings = settingsTable({
  peersFile: text({ property: 'aeron.security.peers.file', doc: 'The peers file to add to, list or remove from.' }),
  role: choice(KEY_ROLES, { doc: `Role that determines what the keys may do. It has no default. ${ROLES_HELP}.` }),
  cluster: text({
    doc: 'The name of the cluster, such as production. A key and its tokens are valid only in that cluster.',
  }),
  keyName: text({
    doc: 'Name of the key. Two keys can have the same name only if you pass this option. Default: the name of the key file.',
  }),
  addresses: list({ default: '', doc: 'IP addresses from which the key is valid. Default: all.' }),
  lifetimeMs: durationInMs({ default: '1h', min: '1s', max: '366d', doc: 'Lifetime of the token.' }),
});

type Options = ReturnType<ProgramContext<typeof settings>['resolve']>;

/** An output line for the user, and the peer or token that it refers to. */
type Result = readonly [text: string, subject: PeerEntry | { token: string; id: string; expiresMs: number }];

const COMMANDS = {
  new: {
    group: 'Key files',
    usage: '<file> [file...]',
    doc: 'Generates key files. With --peers, also adds their public keys to the peers file.',
    options: ['peersFile', 'cluster', 'role', 'keyName', 'addresses'],
    run: createKeys,
  },
  show: {
    group: 'Key files',
    usage: '<file> [file...]',
    doc: 'Prints, for each key file, the line to add to a peers file so that the key is trusted.',
    options: ['role', 'keyName', 'addresses'],
    run: showKeys,
  },
  token: {
    group: 'Key files',
    usage: '<file>',
    doc: 'Prints a gateway token. The key must have the role client, and the key name identifies the caller that uses the token.',
    options: ['lifetimeMs'],
    run: createToken,
  },
  list: {
    group: 'The peers file',
    doc: 'Prints the names and fingerprints of the peers.',
    options: ['peersFile'],
    run: listPeers,
  },
  revoke: {
    group: 'The peers file',
    usage: '<name> [name...]',
    doc: 'Removes peers, by name or by fingerprint.',
    options: ['peersFile', 'cluster'],
    run: revokePeers,
  },
};

void runProgram({
  name: 'aeron-key',
  description:
    'Generates the keys that encrypt and authenticate UDP traffic, issues gateway tokens, and edits the file of trusted peers',
  arguments: [
    { usage: '<command>', doc: 'command to run' },
    { usage: '[arguments...]', doc: 'arguments of the command' },
  ],
  commands: COMMANDS,
  settings,
  options: {
    peersFile: '--peers <file>',
    cluster: '--cluster <name>',
    role: '--role <role>',
    keyName: '--name <name>',
    addresses: '--addresses <list>',
    lifetimeMs: '--expires <duration>',
  },
  examples: [
    'aeron-key new node0.key node1.key node2.key --cluster production --role member --peers peers.txt',
    'aeron-key new shop.key --cluster production --role client --peers peers.txt',
    'aeron-key new backup.key --cluster production --role replica --peers peers.txt',
    'aeron-key token shop.key --expires 30d > shop.token',
    'aeron-key revoke shop --peers peers.txt',
  ],
  run: async ({ arguments: [command = '', ...names], resolve, print }) => {
    for (const [text, subject] of findCommand(COMMANDS, command, names).run(names, resolve())) {
      print(text, 'token' in subject ? subject : { ...subject, fingerprint: peerFingerprint(subject) });
    }
    return undefined;
  },
});

function createKeys(paths: readonly string[], options: Options): Result[] {
  const { peersFile, cluster = '' } = options;
  const keys = paths.map((path) => {
    if (fs.existsSync(path)) {
      throw new ConfigurationError(withFields`refusing to overwrite an existing key file: file=${path}`);
    }
    const key = cryptography.randomBytes(KEY_LENGTH);
    return { path, key, entry: createPeerEntry(path, key, options) };
  });
  const lines = keys.map(({ entry }) => formatPeer(entry));
  const writeKeysAndAppendPeers = (oldContent: string): string => {
    const { peers } = parsePeers(oldContent);
    if (cluster === '' && peers.length > 0 && !distinctClusters(peers).includes('')) {
      throw missingClusterError('the keys in the peers file specify a cluster', peers);
    }
    const sameClusterPeers = peers.filter((each) => each.cluster === cluster);
    const names = [...sameClusterPeers, ...keys.map(({ entry }) => entry)].map(({ name }) => name);
    const duplicate = keys.find(({ entry }) => names.indexOf(entry.name) !== names.lastIndexOf(entry.name));
    if (duplicate !== undefined && options.keyName === undefined) {
      const advice =
        'Revoking that name would remove both keys. Choose a different file name, or pass --name if the new key replaces the existing key';
      throw new ConfigurationError(withFields`duplicate key name: name=${duplicate.entry.name}. ${advice}`);
    }
    for (const { path, key } of keys) {
      namingPath(path, () => fs.writeFileSync(path, formatPrivateKey(key, cluster), { flag: 'wx', mode: 0o600 }));
    }
    return `${oldContent}${oldContent === '' || oldContent.endsWith('\n') ? '' : '\n'}${lines.join('\n')}\n`;
  };
  if (peersFile === undefined) {
    writeKeysAndAppendPeers('');
    return keys.map(({ entry }) => [formatPeer(entry), entry]);
  }
  createPeersFile(peersFile);
  editFile(peersFile, writeKeysAndAppendPeers);
  return keys.map(({ entry }) => [`added ${describePeer(cryptography, entry)}`, entry]);
}

/** Creates the peers file if it is missing. It is world-readable, because other users' drivers may need to read it. */
function createPeersFile(path: string): void {
  try {
    fs.writeFileSync(path, '', { flag: 'wx', mode: 0o644 });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') {
      throw error;
    }
  }
}

function showKeys(paths: readonly string[], options: Options): Result[] {
  return paths.map((path) => {
    const { privateKey, cluster } = readPrivateKey(files, path);
    const entry = createPeerEntry(path, decodeKey(privateKey), { ...options, cluster });
    return [formatPeer(entry), entry];
  });
}

function createToken([path = '']: readonly string[], { lifetimeMs }: Options): Result[] {
  const { privateKey, cluster } = readPrivateKey(files, path);
  const [id, issuedMs] = [randomUUID(), Date.now()];
  const expiresMs = issuedMs + lifetimeMs;
  const token = issueToken(decodeKey(privateKey), { cluster, issuedMs, expiresMs, id });
  // If the output is redirected to a file, restrict the file's permissions, because the shell's umask usually makes the
  // file world-readable.
  if (process.platform !== 'win32' && fs.fstatSync(process.stdout.fd, { bigint: true }).isFile()) {
    fs.fchmodSync(process.stdout.fd, 0o600);
  }
  return [[token, { token, id, expiresMs }]];
}

function listPeers(_names: readonly string[], options: Options): Result[] {
  const path = requirePeersFile(options);
  const { peers, problems } = parsePeers(decodeTextFile(files.read(path), path));
  if (problems.length > 0) {
    throw new AeronError('FILE_ACCESS', `${path}: ${problems.join('; ')}`);
  }
  return peers.map((entry) => [describePeer(cryptography, entry), entry]);
}

function revokePeers(names: readonly string[], options: Options): Result[] {
  const path = requirePeersFile(options);
  let revoked: PeerEntry[] = [];
  editFile(path, (text) => {
    checkFormatVersion(FORMATS.peers, parseFormatVersion(FORMATS.peers, text), `path=${path}`);
    const lines = text.split('\n');
    const entries = lines.map(parsePeer).map((entry) => (typeof entry === 'object' ? entry : undefined));
    revoked = names.flatMap((name) => {
      const matches = entries
        .filter((each) => each !== undefined)
        .filter((each) => [each.name, peerFingerprint(each)].includes(name))
        .filter(({ cluster }) => cluster === (options.cluster ?? cluster));
      if (matches.length === 0) {
        throw new ConfigurationError(
          withFields`no peer found with this name or fingerprint: name=${name} file=${path}`,
        );
      }
      if (distinctClusters(matches).length > 1) {
        throw missingClusterError(`several clusters have a key with the name ${name}, so nothing was revoked`, matches);
      }
      return matches;
    });
    return lines.filter((_, i) => !revoked.some(({ key }) => key === entries[i]?.key)).join('\n');
  });
  return revoked.map((entry) => [`revoked ${describePeer(cryptography, entry)}`, entry]);
}

function missingClusterError(reason: string, peers: readonly PeerEntry[]): ConfigurationError {
  const names = distinctClusters(peers).map(describeCluster);
  return new ConfigurationError(
    withFields`missing option --cluster, which is required because ${reason}: clusters=${names}`,
  );
}

function createPeerEntry(
  path: string,
  privateKey: Uint8Array,
  { role, keyName, cluster = '', addresses }: Options,
): PeerEntry {
  if (role === undefined) {
    throw new ConfigurationError(`missing option --role: add --role client, replica or member. ${ROLES_HELP}`);
  }
  const key = encodeKey(cryptography.keyPair(privateKey).publicKey);
  const name = keyName ?? basename(path, '.key').replace(/[^\w.@-]/g, '_');
  const entry: PeerEntry = { role, key, name, cluster, addresses };
  const parsed = parsePeer(formatPeer(entry));
  if (typeof parsed === 'string' || parsed?.name !== name || parsed.cluster !== cluster) {
    const problem = typeof parsed === 'string' ? parsed : 'a name must be a single word';
    const details = withFields`name=${name} cluster=${describeCluster(cluster)} addresses=${addresses}`;
    throw new ConfigurationError(withFields`invalid peers file entry: ${details}: ${problem}`);
  }
  return entry;
}

function peerFingerprint({ key }: PeerEntry): string {
  return fingerprintOf(cryptography, decodeKey(key));
}

function requirePeersFile({ peersFile }: Options): string {
  if (peersFile === undefined) {
    throw new ConfigurationError(
      'missing option --peers: add --peers FILE, where FILE is the peers file that the driver reads (aeron.security.peers.file)',
    );
  }
  return peersFile;
}

/**
 * Changes the peers file in place, instead of replacing it. A new file could have a different owner, and a container
 * that mounts the old file would not see it. The file is locked during the edit, so that a concurrent edit can't write
 * a revoked key back.
 */
function editFile(path: string, edit: (text: string) => string): void {
  const file = openToEdit(path);
  try {
    const deadlineMs = Date.now() + LOCK_TIMEOUT_MS;
    while (file.tryLock() === 'busy') {
      if (Date.now() > deadlineMs) {
        throw new AeronError(
          'FILE_ACCESS',
          withFields`peers file is locked by another process. Retry after it exits: file=${path}`,
        );
      }
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LOCK_RETRY_DELAY_MS);
    }
    const oldContent = Buffer.alloc(file.length());
    file.read(0, oldContent, 0, oldContent.length);
    const newContent = Buffer.from(edit(decodeTextFile(oldContent, path)));
    // Running drivers may read the file at any time. If the new content is shorter, newlines overwrite the rest of the
    // old content, so that the file is also valid between the write and the truncation.
    const padded = Buffer.concat([newContent, Buffer.alloc(Math.max(0, oldContent.length - newContent.length), '\n')]);
    file.write(0, padded, 0, padded.length);
    file.truncate(newContent.length);
    file.sync();
  } finally {
    file.close();
  }
}

function openToEdit(path: string): OpenFile {
  try {
    return files.open(path, 'read-write');
  } catch (cause) {
    const advice = 'Nothing was changed. If the file is mounted, or is generated by a tool, edit its source instead';
    throw new AeronError(
      'FILE_ACCESS',
      withFields`failed to update the peers file: file=${path}: ${toError(cause).message}. ${advice}`,
    );
  }
}

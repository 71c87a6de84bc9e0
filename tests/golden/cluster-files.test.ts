// SPDX-License-Identifier: Apache-2.0
/**
 * Files that the Java cluster has written (cluster-files.golden.json, which names its version and is written by
 * java/ClusterFiles.java), as ours reads them, and the same files as it writes them.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import {
  candidateTermOfMarkFile,
  clusterMarkFileOptions,
  writeClusterMarkFile,
} from '@aeron/cluster/files/cluster-mark-file';
import { MemberFiles } from '@aeron/cluster/files/member-files';
import { RecordingLog } from '@aeron/cluster/files/recording-log';
import { type AtomicBuffer, claimMarkFile, type Platform } from '@aeron/core/internal';
import { SimulatedWorld, testLogger } from '@aeron/core/internal-testing';
import { goldenLines, goldenRow } from './golden-rows.ts';

const golden = JSON.parse(
  readFileSync(fileURLToPath(new URL('./cluster-files.golden.json', import.meta.url)), 'utf8'),
) as Readonly<Record<string, string>>;

const DIRECTORY = '/cluster';
const NOW_MS = 1_700_000_000_000;
const ENTRY_LENGTH = 64;
const ENTRY_FIELDS_LENGTH = 48;
const STANDBY_ENTRY = 4;
const MARK_FILE_VERSION = 3 << 8;

function newPlatform(): Platform {
  const platform = new SimulatedWorld(1).platform('member');
  platform.files.createDirectories(DIRECTORY);
  return platform;
}

function contentOf({ files }: Platform, name: string): AtomicBuffer {
  const bytes = files.read(`${DIRECTORY}/${name}`);
  return goldenRow({ [name]: `${bytes.length} 0:${Buffer.from(bytes).toString('hex')}` }, name);
}

describe('recording.log', () => {
  const snapshot = { leadershipTermId: 0, termBaseLogPosition: 0, logPosition: 640, timestamp: NOW_MS + 1 };
  const later = { leadershipTermId: 1, termBaseLogPosition: 960 };

  it('of Java Aeron is understood', () => {
    const { files } = newPlatform();
    files.write(`${DIRECTORY}/recording.log`, goldenRow(golden, 'recording.log').bytes);
    const entries = new RecordingLog(files.open(`${DIRECTORY}/recording.log`, 'read')).entries.map((entry) => [
      entry.type,
      entry.recordingId,
      entry.logPosition,
      entry.serviceId,
      entry.isValid,
      entry.archiveEndpoint,
    ]);
    expect(entries).toEqual([
      ['TERM', 3, 960, -1, true, ''],
      ['SNAPSHOT', 5, 640, 0, true, ''],
      ['SNAPSHOT', 6, 640, -1, true, ''],
      ['TERM', 3, 1920, -1, true, ''],
      ['STANDBY_SNAPSHOT', 9, 1280, 0, true, 'archive.standby.example.com:8010'],
      ['SNAPSHOT', 7, 1600, 0, false, ''],
      ['SNAPSHOT', 8, 1600, -1, false, ''],
    ]);
  });

  it('is written as Java Aeron does', () => {
    const platform = newPlatform();
    const log = new RecordingLog(platform.files.open(`${DIRECTORY}/recording.log`, 'create'));
    log.storeTerm({ recordingId: 3, leadershipTermId: 0, termBaseLogPosition: 0, timestamp: NOW_MS });
    log.appendSnapshot({ ...snapshot, recordingId: 5, serviceId: 0 });
    log.appendSnapshot({ ...snapshot, recordingId: 6, serviceId: -1 });
    log.storeTerm({ recordingId: 3, ...later, timestamp: NOW_MS + 2 });
    const archiveEndpoint = 'archive.standby.example.com:8010';
    const standby = { recordingId: 9, ...later, logPosition: 1280, timestamp: NOW_MS + 3, serviceId: 0 };
    log.appendStandbySnapshot({ ...standby, archiveEndpoint });
    const latest = { ...later, logPosition: 1600, timestamp: NOW_MS + 4 };
    log.appendSnapshot({ ...latest, recordingId: 7, serviceId: 0 });
    log.appendSnapshot({ ...latest, recordingId: 8, serviceId: -1 });
    log.invalidateLatestSnapshots();
    log.commitLogPosition(1, 1920);
    const written = contentOf(platform, 'recording.log');
    expect(goldenLines(fieldsOnly(written))).toEqual(goldenLines(fieldsOnly(goldenRow(golden, 'recording.log'))));
  });

  /** Java Aeron leaves what it has written before after the fields of an entry. */
  function fieldsOnly(content: AtomicBuffer): AtomicBuffer {
    for (let offset = 0; offset < content.capacity; offset += ENTRY_LENGTH) {
      const index = offset / ENTRY_LENGTH;
      if (index !== STANDBY_ENTRY && index !== STANDBY_ENTRY + 1) {
        content.setMemory(offset + ENTRY_FIELDS_LENGTH, ENTRY_LENGTH - ENTRY_FIELDS_LENGTH, 0);
      }
    }
    return content;
  }
});

describe('node-state.dat', () => {
  const options = { canRepair: false, onError: () => undefined };

  it('of Java Aeron is understood', () => {
    const platform = newPlatform();
    platform.files.write(`${DIRECTORY}/node-state.dat`, goldenRow(golden, 'node-state.dat').bytes);
    expect(new MemberFiles(platform, DIRECTORY, options).candidateTermId).toBe(5);
  });

  it('is written as Java Aeron does', () => {
    const platform = newPlatform();
    const state = new MemberFiles(platform, DIRECTORY, options);
    const lines = (name: string): string[] => goldenLines(goldenRow(golden, name));
    expect(goldenLines(contentOf(platform, 'node-state.dat'))).toEqual(lines('node-state-new.dat'));
    state.propose(5, 1920, NOW_MS);
    expect(goldenLines(contentOf(platform, 'node-state.dat'))).toEqual(lines('node-state.dat'));
  });
});

describe('cluster-mark.dat', () => {
  const info = {
    component: 'CONSENSUS_MODULE',
    serviceId: -1,
    markDirectory: DIRECTORY,
    errorBufferLength: 1024 * 1024,
    filePageSize: 4096,
    logger: testLogger(),
    signal: undefined,
  } as const;

  it('is written as Java Aeron does', async () => {
    const platform = newPlatform();
    const markFile = await claimMarkFile(platform, clusterMarkFileOptions(info));
    writeClusterMarkFile(markFile, 'CONSENSUS_MODULE', {
      archiveStreamId: 10,
      serviceStreamId: 104,
      consensusModuleStreamId: 105,
      ingressStreamId: 101,
      memberId: 2,
      serviceId: -1,
      errorBufferLength: info.errorBufferLength,
      clusterId: 7,
      aeronDirectory: '/dev/shm/aeron',
      controlChannel: 'aeron:ipc?term-length=128k',
      ingressChannel: 'aeron:udp',
      serviceName: '',
      authenticator: 'io.aeron.security.DefaultAuthenticatorSupplier',
      servicesClusterDir: '/var/cluster',
    });
    markFile.signalReady(MARK_FILE_VERSION, NOW_MS);
    expect(goldenLines(withoutOwner(markFile.buffer))).toEqual(
      goldenLines(withoutOwner(goldenRow(golden, 'cluster-mark.dat'))),
    );
  });

  it('of Java Aeron can be taken over after a clean shutdown', async () => {
    const platform = newPlatform();
    const content = goldenRow(golden, 'cluster-mark.dat');
    content.putInt64(16, -1);
    platform.files.write(`${DIRECTORY}/cluster-mark.dat`, content.bytes);
    const markFile = await claimMarkFile(platform, clusterMarkFileOptions(info));
    expect(candidateTermOfMarkFile(markFile)).toBe(-1);
    const service = clusterMarkFileOptions({ ...info, component: 'CONTAINER', serviceId: 0 });
    const path = `${DIRECTORY}/cluster-mark.dat`;
    markFile.close();
    await expect(claimMarkFile(platform, { ...service, path })).rejects.toThrow('another cluster component');
  });

  /** Times and process id, and the mark of our file lock, which lies in unused bytes. */
  function withoutOwner(content: AtomicBuffer): AtomicBuffer {
    const copy = goldenRow({ copy: `${content.capacity} 0:${Buffer.from(content.bytes).toString('hex')}` }, 'copy');
    copy.setMemory(16, 24, 0);
    copy.setMemory(120, 8, 0);
    return copy;
  }
});

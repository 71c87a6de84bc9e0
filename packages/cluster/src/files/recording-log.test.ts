// SPDX-License-Identifier: Apache-2.0
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { RECORDING_LOG_NAME, RecordingLog, readStoredEntries } from './recording-log.ts';
import type { RecordingLogEntry } from './recording-log-entry.ts';

const DIRECTORY = '/cluster';

function openLog(files = newFiles()) {
  return { files, log: new RecordingLog(files.open(`${DIRECTORY}/${RECORDING_LOG_NAME}`, 'open-or-create')) };
}

function newFiles() {
  const { files } = new SimulatedWorld(1).platform('member');
  files.createDirectories(DIRECTORY);
  return files;
}

const term = (leadershipTermId: number, termBaseLogPosition: number) => ({
  recordingId: 3,
  leadershipTermId,
  termBaseLogPosition,
  timestamp: 1000 + leadershipTermId,
});

const snapshot = (logPosition: number, serviceId: number) => ({
  recordingId: 10 + serviceId,
  leadershipTermId: 0,
  termBaseLogPosition: 0,
  logPosition,
  timestamp: 5,
  serviceId,
});

const terms = (log: RecordingLog) =>
  log.terms.map((entry) => [entry.leadershipTermId, entry.termBaseLogPosition, entry.logPosition]);

describe('the recording log', () => {
  it('is read by a tool while the member appends to it', () => {
    const { files, log } = openLog();
    log.storeTerm(term(0, 0));
    const file = files.open(`${DIRECTORY}/${RECORDING_LOG_NAME}`, 'read');
    const length = file.length();
    log.storeTerm(term(1, 640));
    jest.spyOn(file, 'length').mockReturnValueOnce(length);

    expect(readStoredEntries(file).map(({ entry }) => entry.leadershipTermId)).toEqual([0]);
  });

  it.each([1, 47])('overwrites the %i bytes that a full disk has left of an entry', (length) => {
    const { files, log } = openLog();
    log.storeTerm(term(0, 0));
    const file = files.open(`${DIRECTORY}/${RECORDING_LOG_NAME}`, 'read-write');
    file.write(file.length(), new Uint8Array(length), 0, length);

    openLog(files).log.storeTerm(term(1, 640));

    expect(terms(openLog(files).log)).toEqual([
      [0, 0, 640],
      [1, 640, -1],
    ]);
  });

  it('keeps the end of a long last entry that has no padding', () => {
    const { files, log } = openLog();
    const standby = { ...snapshot(64, 0), archiveEndpoint: 'standby.example:8010' };
    log.appendStandbySnapshot(standby);
    files.open(`${DIRECTORY}/${RECORDING_LOG_NAME}`, 'read-write').truncate(52 + standby.archiveEndpoint.length);

    openLog(files).log.storeTerm(term(0, 0));

    expect(openLog(files).log.entries).toContainEqual(expect.objectContaining(standby));
    expect(terms(openLog(files).log)).toEqual([[0, 0, -1]]);
  });

  it('ends a term where the next one starts, and fills in terms without a leader', () => {
    const { files, log } = openLog();
    log.storeTerm(term(0, 0));
    log.storeTerm(term(3, 640));
    const expected = [
      [0, 0, 640],
      [1, 640, 640],
      [2, 640, 640],
      [3, 640, -1],
    ];
    expect(terms(log)).toEqual(expected);
    expect(terms(openLog(files).log)).toEqual(expected);
  });

  it('opens a term again in which the member takes part again', () => {
    const { log } = openLog();
    log.storeTerm(term(0, 0));
    log.commitLogPosition(0, 320);
    log.storeTerm(term(0, 0));
    expect(terms(log)).toEqual([[0, 0, -1]]);
  });

  it('rejects terms that contradict what it has', () => {
    const { log } = openLog();
    log.storeTerm(term(2, 640));
    expect(() => log.storeTerm(term(1, 640))).toThrow('terms must be added in order');
    expect(() => log.storeTerm(term(3, 320))).toThrow('terms must be added in order');
    expect(() => log.storeTerm(term(2, 320))).toThrow('stored with a different base position');
    expect(() => log.storeTerm({ ...term(3, 640), recordingId: 4 })).toThrow('one recording');
  });

  it('removes the terms after the one where the log was truncated, also after a restart', () => {
    const { files, log } = openLog();
    log.storeTerm(term(0, 0));
    log.storeTerm(term(2, 640));
    log.truncate(0, 576);
    const reopened = openLog(files).log;
    expect(terms(reopened)).toEqual([[0, 0, 576]]);
    reopened.storeTerm(term(3, 576));
    expect(terms(reopened)).toHaveLength(4);
  });

  it('lists the snapshots of a position from the highest service to the consensus module', () => {
    const { log } = openLog();
    log.storeTerm(term(0, 0));
    for (const serviceId of [-1, 0, 1]) {
      log.appendSnapshot(snapshot(960, serviceId));
      log.appendSnapshot(snapshot(320, serviceId));
    }
    const order = log.entries.filter(({ type }) => type === 'SNAPSHOT').map((e) => [e.logPosition, e.serviceId]);
    expect(order).toEqual([
      [320, 1],
      [320, 0],
      [320, -1],
      [960, 1],
      [960, 0],
      [960, -1],
    ]);
  });

  it('invalidates the newest snapshots, and reuses their slots when they are taken again', () => {
    const { files, log } = openLog();
    log.storeTerm(term(0, 0));
    for (const position of [320, 960]) {
      log.appendSnapshot(snapshot(position, 0));
      log.appendSnapshot(snapshot(position, -1));
    }
    const { length } = log.entries;
    expect(log.invalidateLatestSnapshots()).toBe(true);
    const validPositions = (of: RecordingLog) => of.entries.filter((e) => e.isValid).map((e) => e.logPosition);
    expect(validPositions(openLog(files).log)).toEqual([-1, 320, 320]);
    log.appendSnapshot({ ...snapshot(960, 0), recordingId: 77 });
    expect(log.entries).toHaveLength(length);
    expect(log.entries.find((e) => e.recordingId === 77)).toMatchObject({ isValid: true, logPosition: 960 });
  });

  it('reads past a removed entry that was longer than the others', () => {
    const { files, log } = openLog();
    log.storeTerm(term(0, 0));
    const endpoint = `${'archive-'.repeat(20)}:8010`;
    log.appendStandbySnapshot({ ...snapshot(320, 0), leadershipTermId: 1, archiveEndpoint: endpoint });
    const hasEndpoint = (entry: RecordingLogEntry) => entry.archiveEndpoint === endpoint;
    expect(openLog(files).log.entries.some(hasEndpoint)).toBe(true);
    log.truncate(0, 640);
    log.appendSnapshot(snapshot(640, -1));
    expect(openLog(files).log.entries.map((e) => e.type)).toEqual(['TERM', 'SNAPSHOT']);
  });

  it('reports what is wrong with a corrupt file', () => {
    const files = newFiles();
    files.write(`${DIRECTORY}/recording.log`, new Uint8Array(64).fill(7));
    expect(() => openLog(files).log).toThrow('corrupt recording log entry: path=/cluster/');
  });
});

// SPDX-License-Identifier: Apache-2.0
/** The commands that print or change recording.log. */
import { AeronError, EXIT_FAILURE, EXIT_SUCCESS, syncFile, withFields, withOpenFile } from '@aeron/core/internal';
import { COPY_NAMES } from '../files/member-record.ts';
import {
  type IndexedEntry,
  RECORDING_LOG_NAME,
  RecordingLog,
  readRecordingLog,
  replaceRecordingLog,
} from '../files/recording-log.ts';
import { latestSnapshots, type RecordingLogEntry, snapshotSets } from '../files/recording-log-entry.ts';
import { withNode, withNodeArchive } from './live-node.ts';
import { isStopped, whileStopped } from './mark-files.ts';
import { isLeader } from './members.ts';
import { applyToggle } from './toggles.ts';
import { type ClusterToolContext, fail, fieldsText, limitMs, waitFor } from './tool-context.ts';

export function printRecordingLog({ platform, directory, print }: ClusterToolContext): number {
  const entries = readRecordingLog(platform.files, directory);
  const terms = entries.flatMap((entry, index) => (isValidTerm(entry) ? `${entry.leadershipTermId}=${index}` : []));
  print(`RecordingLog{${fieldsText({ entries: entries.map(entryText), cacheIndex: `{${terms.join(', ')}}` })}}`, {
    entries,
  });
  return EXIT_SUCCESS;
}

/** Sorts the entries of recording.log. As in Java Aeron, the command fails if there is nothing to sort. */
export async function sortRecordingLog(context: ClusterToolContext): Promise<number> {
  const { directory } = context;
  const { files } = context.platform;
  const readEntries = (): IndexedEntry[] => readRecordingLog(files, directory);
  if (
    files.kind(`${directory}/${RECORDING_LOG_NAME}`) === 'none' ||
    readEntries().every(({ entryIndex }, index) => entryIndex === index)
  ) {
    context.print('', { isDone: false });
    return EXIT_FAILURE;
  }
  await whileStopped(context, () => replaceRecordingLog(files, directory, readEntries()));
  context.print('', { isDone: true });
  return EXIT_SUCCESS;
}

/** Keeps only the newest snapshots in recording.log, and sets their log position to 0. The member starts a new log. */
export function seedRecordingLog(context: ClusterToolContext): Promise<number> {
  const { directory } = context;
  const { files } = context.platform;
  const path = `${directory}/${RECORDING_LOG_NAME}`;
  return whileStopped(context, () => {
    const snapshots = latestSnapshots(readRecordingLog(files, directory));
    files.write(`${path}.bak`, files.read(path));
    syncFile(files, `${path}.bak`);
    if (snapshots === undefined) {
      for (const name of files.list(directory).filter((each) => COPY_NAMES.some((copy) => copy === each))) {
        files.deleteFile(`${directory}/${name}`); // the member would recreate recording.log from these copies
      }
      files.deleteFile(path);
      files.syncDirectory(directory);
    } else {
      replaceRecordingLog(
        files,
        directory,
        snapshots.map((entry) => ({ ...entry, termBaseLogPosition: 0, logPosition: 0 })).reverse(),
      );
    }
    const logPosition = snapshots?.[0]?.logPosition;
    const outcomeText =
      logPosition === undefined
        ? 'there is no snapshot, so the member will start without any state'
        : `the member will start from its snapshot, and discard the later log entries: logPosition=${logPosition}`;
    context.print(outcomeText, { logPosition: logPosition ?? null });
    return EXIT_SUCCESS;
  });
}

export function invalidateLatestSnapshot({ platform, directory, print }: ClusterToolContext): number {
  return withOpenFile(platform.files, `${directory}/${RECORDING_LOG_NAME}`, 'read-write', (file) => {
    const log = new RecordingLog(file);
    const isDone = log.invalidateLatestSnapshots();
    log.sync();
    print(` invalidate latest snapshot: ${isDone}`, { isDone });
    return isDone ? EXIT_SUCCESS : EXIT_FAILURE;
  });
}

export async function printRecoveryPlan(
  context: ClusterToolContext,
  [serviceCount = '']: readonly string[],
): Promise<number> {
  if (!/^\d{1,3}$/.test(serviceCount)) {
    throw new AeronError('INVALID_ARGUMENT', withFields`expected the number of services: serviceCount=${serviceCount}`);
  }
  const entries = readRecordingLog(context.platform.files, context.directory);
  const snapshots: readonly RecordingLogEntry[] = snapshotSets(entries, Number(serviceCount)).at(-1) ?? [];
  const [snapshot] = snapshots;
  const term = entries.findLast(isValidTerm);
  const log = term === undefined ? undefined : await describeLog(context, term, snapshot);
  const snapshotPosition = snapshot?.logPosition ?? 0;
  const plan = {
    lastLeadershipTermId: (term ?? snapshot)?.leadershipTermId ?? -1,
    lastTermBaseLogPosition: (term ?? snapshot)?.termBaseLogPosition ?? 0,
    appendedLogPosition: log?.stopPosition ?? snapshotPosition,
    committedLogPosition: term !== undefined && term.logPosition >= 0 ? term.logPosition : snapshotPosition,
    snapshots: snapshots.map((entry) => `Snapshot[${fieldsText(commonFields(entry))}]`),
    log: log === undefined ? null : `Log[${fieldsText(log)}]`,
  };
  context.print(`RecoveryPlan[${fieldsText(plan)}]`, {
    ...plan,
    snapshots: snapshots.map(commonFields),
    log: log ?? null,
  });
  return EXIT_SUCCESS;
}

async function describeLog(
  context: ClusterToolContext,
  term: RecordingLogEntry,
  snapshot: RecordingLogEntry | undefined,
) {
  const recording = await withNodeArchive(context, (archive) => archive.listRecording(term.recordingId));
  if (recording === undefined) {
    throw new AeronError(
      'ARCHIVE',
      withFields`log recording not found in the archive: recordingId=${term.recordingId}`,
    );
  }
  const { timestamp: _, serviceId: __, ...fields } = commonFields(term);
  const { stopPosition, initialTermId, termBufferLength, mtuLength, sessionId } = recording;
  const startPosition = snapshot?.logPosition ?? recording.startPosition;
  return { ...fields, startPosition, stopPosition, initialTermId, termBufferLength, mtuLength, sessionId };
}

function entryText(entry: IndexedEntry): string {
  const { type, isValid, entryIndex, archiveEndpoint } = entry;
  const endpoint = type === 'STANDBY_SNAPSHOT' ? `, archiveEndpoint=${archiveEndpoint}` : '';
  return `Entry{${fieldsText({ ...commonFields(entry), type, isValid, entryIndex })}${endpoint}}`;
}

function commonFields(entry: RecordingLogEntry) {
  const { recordingId, leadershipTermId, termBaseLogPosition, logPosition, timestamp, serviceId } = entry;
  return { recordingId, leadershipTermId, termBaseLogPosition, logPosition, timestamp, serviceId };
}

function isValidTerm({ type, isValid }: RecordingLogEntry): boolean {
  return type === 'TERM' && isValid;
}

// Prepares a member for a change of the log's term length or MTU. An existing recording cannot change these values, so
// all members must start a new log from the same snapshot.

const SHUTDOWN_TIMEOUT_MS = 60_000;

export async function reconfigure(context: ClusterToolContext): Promise<number> {
  if (!isStopped(context) && (await shutDown(context)) !== EXIT_SUCCESS) {
    return EXIT_FAILURE;
  }
  const entries = readRecordingLog(context.platform.files, context.directory);
  const [snapshot] = latestSnapshots(entries) ?? [];
  const term = entries.findLast(isValidTerm);
  if (snapshot?.logPosition === 0 && term === undefined) {
    context.print('the member is already prepared for a new log');
    return EXIT_SUCCESS;
  }
  // The log must end at the snapshot. A member stores its last term's end position only in a cluster-wide shutdown.
  if (snapshot === undefined || snapshot.logPosition !== term?.logPosition) {
    const details = `snapshotPosition=${snapshot?.logPosition ?? -1} termEndPosition=${term?.logPosition ?? -1}`;
    const advice =
      'If reconfigure has not yet succeeded on any member, start the cluster and retry. If it has succeeded on a member, restore this member from a copy of that member.';
    return fail(
      context,
      `nothing was changed, because the log does not end with a shutdown snapshot: ${details}. ${advice}`,
    );
  }
  await seedRecordingLog(context);
  context.print(withFields`the member is prepared for a new log: snapshotPosition=${snapshot.logPosition}`);
  context.print(
    'When all members have printed the same snapshotPosition, start them with the new aeron.cluster.log.channel.',
  );
  return EXIT_SUCCESS;
}

async function shutDown(context: ClusterToolContext): Promise<number> {
  if (!(await withNode(context, isLeader))) {
    context.print('waiting for the shutdown: run this command on the leader, too');
  } else if ((await applyToggle(context, { action: 'SHUTDOWN' })) !== EXIT_SUCCESS) {
    return EXIT_FAILURE;
  }
  const timeoutMs = limitMs(context, SHUTDOWN_TIMEOUT_MS);
  const hasStopped = await waitFor(context, timeoutMs, () => isStopped(context) || undefined);
  return hasStopped
    ? EXIT_SUCCESS
    : fail(context, `nothing was changed, because the member is still running: timeoutMs=${timeoutMs}`);
}

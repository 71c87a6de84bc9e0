// SPDX-License-Identifier: Apache-2.0
/**
 * The mark files of a cluster directory: one for the consensus module, and one for each service. A mark file locks out
 * other processes, tells tools how to reach its owner, and holds the owner's error log.
 *
 * @source aeron-cluster/ClusterMarkFile
 */

import { formatVersion, majorVersion } from '@aeron/codecs/internal';
import {
  CLUSTER_MARK_SCHEMA,
  ClusterComponentType,
  MARK_FILE_HEADER_ACTIVITY_TIMESTAMP_OFFSET,
  MARK_FILE_HEADER_COMPONENT_TYPE_OFFSET,
  MARK_FILE_HEADER_PID_OFFSET,
  MARK_FILE_HEADER_START_TIMESTAMP_OFFSET,
  MARK_FILE_HEADER_VERSION_OFFSET,
  type MarkFileHeaderFields,
  MarkFileHeaderFlyweight,
} from '@aeron/codecs/internal-cluster';
import { AeronError, type AtomicBuffer } from '@aeron/core';
import {
  checkNoNewerFiles,
  type MarkFile,
  type MarkFileLayout,
  type MarkFileOptions,
  type Platform,
  SCHEMA_ID_OFFSET,
  startWithMarkFile,
  updateMarkFileLink,
  withFields,
} from '@aeron/core/internal';
import { CLUSTER_PROTOCOL_VERSION } from '../config/versions.ts';
import { hasMemberRecord } from './member-record.ts';

/** The kind of component that owns a mark file. */
export type ClusterComponent = 'CONSENSUS_MODULE' | 'CONTAINER' | 'BACKUP';

/** The header fields of a cluster's mark file, apart from those that every mark file has. */
export type ClusterMarkFields = Omit<
  MarkFileHeaderFields,
  'version' | 'componentType' | 'activityTimestamp' | 'startTimestamp' | 'pid' | 'candidateTermId' | 'headerLength'
>;

export interface ClusterMarkFileInfo extends Pick<MarkFileOptions, 'logger' | 'signal'> {
  readonly component: ClusterComponent;
  /** Set only for a CONTAINER. */
  readonly serviceId: number;
  readonly markDirectory: string;
  /**
   * Whether the directory is known to belong to this member. If so, a mark file with the wrong component type or
   * version is treated as corrupt, and is overwritten.
   */
  readonly isOwn?: boolean;
  readonly errorBufferLength: number;
  /** Page size of the media driver, in bytes. */
  readonly filePageSize: number;
}

interface ComponentPlan extends Pick<MarkFileOptions, 'logger' | 'signal'> {
  readonly platform: Platform;
  readonly config: { clusterDirectoryName: string; markFileDirectoryName: string; errorBufferLength: number };
}

/** `onExisting` receives the mark file of an earlier run, before it is overwritten. */
type MarkFileOwner = Pick<ClusterMarkFileInfo, 'component' | 'serviceId'> & { onExisting?(buffer: AtomicBuffer): void };

/** The length in bytes of the header, which the error log follows. */
const HEADER_LENGTH = 8192;
/** A mark file's length is rounded up to a multiple of this. The value also works on systems with larger pages. */
const FILE_PAGE_SIZE = 4096;
/** The offset of the field that marks the file as locked. The field comes after all of Java Aeron's header fields. */
const LOCK_MARK_OFFSET = 120;
/** The version value that tells waiting tools that startup failed. */
const FAILED_VERSION = -1;

/** The layout used by old Java Aeron releases, which has no SBE message header. */
const OLD_LAYOUT = layoutAtOffset(0);
const LAYOUT: MarkFileLayout = layoutAtOffset(CLUSTER_MARK_SCHEMA.header.length);

/** The name of a mark file (`dat`), or of the link file that contains the mark file's directory path (`lnk`). */
export function clusterMarkFileName(component: ClusterComponent, serviceId: number, extension: 'dat' | 'lnk'): string {
  return component === 'CONTAINER' ? `cluster-mark-service-${serviceId}.${extension}` : `cluster-mark.${extension}`;
}

/** Returns the options for `claimMarkFile` and `startWithMarkFile`. */
export function clusterMarkFileOptions(info: ClusterMarkFileInfo): MarkFileOptions {
  const { component, serviceId, markDirectory, errorBufferLength, filePageSize, logger, signal } = info;
  const name = clusterMarkFileName(component, serviceId, 'dat');
  return {
    logger,
    signal,
    path: `${markDirectory}/${name}`,
    pathPrefix: `${markDirectory}/${name.replace('.dat', '')}`,
    layout: LAYOUT,
    length: Math.ceil((HEADER_LENGTH + errorBufferLength) / filePageSize) * filePageSize,
    writeMessageHeader: (buffer) => void new MarkFileHeaderFlyweight().wrapAndApplyHeader(buffer, 0),
    checkExisting: (buffer) => (info.isOwn ? oldLayoutOf(buffer) : validateExistingMarkFile(buffer, component)),
    failedVersion: FAILED_VERSION,
  };
}

/** Writes the fields that tools read. Call it before `signalReady`. */
export function writeClusterMarkFile(
  { buffer }: MarkFile,
  component: ClusterComponent,
  fields: ClusterMarkFields,
): void {
  const header = new MarkFileHeaderFlyweight().wrap(buffer, 0);
  const { version, activityTimestamp, startTimestamp, pid } = header;
  header.set({
    ...fields,
    version,
    activityTimestamp,
    startTimestamp,
    pid,
    candidateTermId: candidateTermOfMarkFile({ buffer }),
    componentType: ClusterComponentType[component],
    headerLength: HEADER_LENGTH,
  });
}

/** Creates a component's directories, claims its mark file, and runs `start`. If that fails, it releases the file. */
export function startWithClusterMarkFile<Started>(
  { config, platform, logger, signal }: ComponentPlan,
  { component, serviceId, onExisting }: MarkFileOwner,
  start: (markFile: MarkFile) => Promise<Started>,
): Promise<Started> {
  const { files } = platform;
  const { clusterDirectoryName, markFileDirectoryName: markDirectory, errorBufferLength } = config;
  checkNoNewerFiles(files, clusterDirectoryName);
  files.createDirectories(clusterDirectoryName);
  files.createDirectories(markDirectory);
  const isOwn = component !== 'BACKUP' && hasMemberRecord(files, clusterDirectoryName);
  const info = { component, serviceId, markDirectory, isOwn, errorBufferLength, filePageSize: FILE_PAGE_SIZE };
  const options = clusterMarkFileOptions({ ...info, logger, signal });
  const checkExisting = (buffer: AtomicBuffer) => {
    onExisting?.(buffer);
    return options.checkExisting?.(buffer);
  };
  return startWithMarkFile(platform, { ...options, checkExisting }, (markFile) => {
    // This writes the file that links to the mark file, or removes it if the mark file is in the cluster directory.
    const linkPath = `${clusterDirectoryName}/${clusterMarkFileName(component, serviceId, 'lnk')}`;
    updateMarkFileLink(files, linkPath, clusterDirectoryName, markDirectory);
    return start(markFile);
  });
}

/** The candidate term that old Java releases kept in the mark file, or -1. It initialises a new node-state.dat. */
export function candidateTermOfMarkFile({ buffer }: Pick<MarkFile, 'buffer'>): number {
  const { componentType, candidateTermId } = new MarkFileHeaderFlyweight().wrap(buffer, 0);
  return componentType === ClusterComponentType.UNKNOWN ? -1 : candidateTermId; // a new file has no owner yet
}

export function existingLayout(buffer: AtomicBuffer): MarkFileLayout {
  return buffer.getUint16(SCHEMA_ID_OFFSET) === CLUSTER_MARK_SCHEMA.id ? LAYOUT : OLD_LAYOUT;
}

function layoutAtOffset(offset: number): MarkFileLayout {
  return {
    version: offset + MARK_FILE_HEADER_VERSION_OFFSET,
    activityTimestamp: offset + MARK_FILE_HEADER_ACTIVITY_TIMESTAMP_OFFSET,
    startTimestamp: offset + MARK_FILE_HEADER_START_TIMESTAMP_OFFSET,
    pid: offset + MARK_FILE_HEADER_PID_OFFSET,
    lockMark: LOCK_MARK_OFFSET,
    errorLog: HEADER_LENGTH,
  };
}

/**
 * Validates an existing mark file. @returns its layout if that is the old Java layout, otherwise undefined.
 * @throws AeronError if another component or an incompatible release owns the file.
 */
function validateExistingMarkFile(buffer: AtomicBuffer, component: ClusterComponent): MarkFileLayout | undefined {
  const layout = existingLayout(buffer);
  const headerOffset = layout.version - MARK_FILE_HEADER_VERSION_OFFSET;
  const owner = buffer.getInt32(headerOffset + MARK_FILE_HEADER_COMPONENT_TYPE_OFFSET);
  const isFromBackup = owner === ClusterComponentType.BACKUP && component === 'CONSENSUS_MODULE';
  if (owner !== ClusterComponentType[component] && owner !== ClusterComponentType.UNKNOWN && !isFromBackup) {
    const types = withFields`componentType=${owner} expected=${ClusterComponentType[component]}`;
    throw new AeronError(
      'FILE_ACCESS',
      withFields`the mark file belongs to another cluster component, so this component cannot use the directory: ${types}`,
    );
  }
  const version = buffer.getInt32(layout.version);
  if (version !== 0 && version !== FAILED_VERSION && majorVersion(version) !== majorVersion(CLUSTER_PROTOCOL_VERSION)) {
    const versions = withFields`version=${formatVersion(version)} expected=${formatVersion(CLUSTER_PROTOCOL_VERSION)}`;
    throw new AeronError('FILE_ACCESS', withFields`the cluster directory has an incompatible version: ${versions}`);
  }
  return oldLayoutOf(buffer);
}

function oldLayoutOf(buffer: AtomicBuffer): MarkFileLayout | undefined {
  return existingLayout(buffer) === LAYOUT ? undefined : OLD_LAYOUT;
}

// SPDX-License-Identifier: Apache-2.0
/** Service files come from other members' archives, or a directory. See docs/internals/recovery.md#service-files. */
import { awaitDone } from '@aeron/archive/internal';
import { type ArchiveSession, AsyncConnect, resolveArchiveClientOptions } from '@aeron/archive/low-level';
import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError, type Files, type Task, toError, until, withFields, withPolling } from '@aeron/core/internal';
import { readerOfPath } from '../files/file-block-reader.ts';
import { filePath, serviceFilesDirectory, serviceFilesRoot, storedName } from '../files/service-file-list.ts';
import type { CopySource } from './replicate.ts';

/** The term length for archive responses. The default is the minimum, which allows only 32 KiB in flight. */
const RESPONSE_TERM_LENGTH = '1m';
/** The maximum number of times that one `poll` polls the archive session. Each time, it reads about one chunk. */
const POLLS_PER_STEP = 64;

export interface FileRange {
  readonly serviceId: number;
  readonly name: string;
  readonly position: number;
  readonly length: number;
}

export interface FileSource {
  /** The name of the source in error messages. */
  readonly label: string;
  /** The id of the cluster incarnation that wrote the source's files, if known. */
  readonly incarnation?: string;
  /**
   * Polls the connection. The first call starts to connect.
   *
   * @returns whether the source can be read now; or a string with the reason if it never can.
   */
  poll(): boolean | string;
  /**
   * Reads a range of a file. The first step of the task sends the request. A second read may start before the first
   * completes, and may be left unfinished.
   *
   * @returns unverified bytes, with zeros for what can't be read. The result is shorter than the range only where the
   *   source's copy ends.
   * @throws Error if the source can't supply any more of this file.
   */
  read(range: FileRange): Task<Uint8Array>;
  /** Notifies the owner of the copy that the block at this position is corrupt. It never throws. */
  reportCorruption?(location: Omit<FileRange, 'length'>): Task<void>;
  close(): void;
}

export interface MemberArchive extends CopySource {
  readonly memberId: number;
}

/** Reads service files through a member's archive. */
export class ArchiveFileSource implements FileSource {
  readonly label: string;
  readonly #connect: () => AsyncConnect;
  readonly #clusterId: number;
  #asyncConnect: AsyncConnect | undefined;
  #session: ArchiveSession | undefined;
  #failure: string | undefined;

  /** @param local the session with the local archive. */
  constructor(
    { aeron, config }: Pick<ArchiveSession, 'aeron' | 'config'>,
    source: CopySource & Partial<MemberArchive> & { readonly responseTermLength?: string },
    clusterId: number,
  ) {
    this.label =
      source.memberId === undefined
        ? `archiveEndpoint=${ChannelUri.parse(source.controlChannel).get('endpoint')}`
        : `member ${source.memberId}`;
    this.#clusterId = clusterId;
    this.#connect = () => {
      const response = ChannelUri.parse(source.responseChannel ?? source.replicationChannel);
      response.put('term-length', source.responseTermLength ?? RESPONSE_TERM_LENGTH);
      const options = resolveArchiveClientOptions({
        aeron,
        platform: config.platform,
        errorHandler: config.errorHandler,
        controlRequestChannel: source.controlChannel,
        controlRequestStreamId: source.controlStreamId,
        controlResponseChannel: response.toString(),
        messageTimeoutNs: config.settings.messageTimeoutNs,
        credentialsSupplier: source.credentialsSupplier ?? config.credentialsSupplier,
        clientName: 'copy of service files',
      });
      return new AsyncConnect(aeron, options);
    };
  }

  poll(): boolean | string {
    try {
      if (this.#failure === undefined && this.#session === undefined) {
        this.#asyncConnect ??= this.#connect();
        this.#session = this.#asyncConnect.poll();
      }
      for (let count = 0; count < POLLS_PER_STEP && (this.#session?.poll() ?? 0) > 0; count++) {
        // The session is polled repeatedly, because the response to a read has many fragments.
      }
    } catch (error) {
      this.#failure = toError(error).message;
    }
    if (this.#session !== undefined && this.#session.state !== 'CONNECTED') {
      this.#failure ??= 'lost the connection to the archive';
    }
    return this.#failure ?? this.#session !== undefined;
  }

  *read({ name, ...range }: FileRange): Task<Uint8Array> {
    const fields = { ...range, clusterId: this.#clusterId, fileName: storedName(name) };
    const request = (this.#session as ArchiveSession).request('ReadFileRequest', fields);
    try {
      const bytes = Buffer.concat((yield* withPolling(this, awaitDone('READ_FILE', request))).descriptors);
      if (bytes.length > range.length) {
        throw new AeronError(
          'CLUSTER',
          withFields`the archive returned an unexpected length: length=${bytes.length} expected=${range.length}`,
        );
      }
      return bytes;
    } catch (error) {
      // A Java archive never responds to this request. So mark the source as failed, or every file would time out in
      // turn.
      this.#failure ??= request.error?.code === 'TIMEOUT' ? request.error.message : undefined;
      throw error;
    }
  }

  /** Notifies the member that its copy is corrupt. Best effort, because its scrub also finds the corruption. */
  *reportCorruption({ name, ...location }: Omit<FileRange, 'length'>): Task<void> {
    const fields = { ...location, length: 0, clusterId: this.#clusterId, fileName: storedName(name) };
    const request = (this.#session as ArchiveSession).request('ReadFileRequest', fields);
    yield* until('REPORT_CORRUPTION', () => this.poll() !== true || request.isDone || undefined);
  }

  close(): void {
    this.#asyncConnect?.close();
    this.#session?.close();
  }
}

/** Returns a source that reads the files in the cluster directory of a backup. */
export function directorySource(files: Files, clusterDirectory: string): FileSource {
  return {
    label: `directory=${clusterDirectory}`,
    poll: () => true,
    read: ({ serviceId, name, position, length }) =>
      readerOfPath(files, filePath(serviceFilesDirectory(clusterDirectory, serviceId), name))(position, length),
    close: () => undefined,
  };
}

/**
 * Lets other members and backups read this member's service files. The archive responds with the milliseconds since
 * their last read, or -1.
 */
export function shareFiles(
  archive: ArchiveSession,
  config: { readonly clusterId: number; readonly servicesDirectoryName: string },
) {
  const directory = Buffer.from(serviceFilesRoot(config.servicesDirectoryName));
  return archive.request('ShareFilesRequest', { clusterId: config.clusterId, directory });
}

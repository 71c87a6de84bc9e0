// SPDX-License-Identifier: Apache-2.0
/** The sources of service files for a backup: the member's disk, if it is local, and the archives of all members. */

import type { ArchiveSession } from '@aeron/archive/low-level';
import { ChannelUri } from '@aeron/codecs/internal';
import type { Files } from '@aeron/core/internal';
import { isLoopbackEndpoint } from '@aeron/core/internal';
import { type BackupPlan, withEndpoint } from '../backup/backup-options.ts';
import type { BackupSource } from '../backup/find-source.ts';
import { memberFromEndpoints } from '../config/cluster-members.ts';
import { readNewestCopy } from '../files/member-record.ts';
import { type FileLists, storedName } from '../files/service-file-list.ts';
import { SourcePool } from '../recordings/fetch-file.ts';
import { ArchiveFileSource, directorySource } from '../recordings/file-sources.ts';

/** Interval between keep-alive reads. A member postpones purging for 5 s after each read of its files. */
const KEEP_ALIVE_INTERVAL_NS = 1e9;
/** The MTU for a member on this machine. It is large enough for one datagram to carry a chunk of a file. */
const LOOPBACK_MTU = '8k';

/** This term length holds the responses to two concurrent reads, so that the archive need not queue them. */
const RESPONSE_TERM_LENGTH = '4m';
/** The receiver window for file responses. */
const WINDOW_LENGTH = '512k';

export class MemberSources {
  readonly pool: SourcePool;
  readonly #archive: ArchiveSession;
  readonly #sendKeepAlive: () => void;
  #nextKeepAliveNs = Number.NEGATIVE_INFINITY;

  constructor(
    { config, platform, readsLocalFiles }: BackupPlan & { readonly readsLocalFiles: boolean },
    archive: ArchiveSession,
    { configuration, member, origin }: BackupSource,
    lists: FileLists,
  ) {
    const { channels, credentialsSupplier, settings } = archive.config;
    const { clusterId } = config;
    const others = configuration.members.filter(({ id }) => id !== member.id).map(memberFromEndpoints);
    const remoteSources = [member, ...others].map(({ id: memberId, archiveEndpoint }) => {
      const response = ChannelUri.parse(settings.controlResponseChannel ?? config.catchupChannel);
      if (isLoopbackEndpoint(archiveEndpoint) && !response.containsKey('mtu')) {
        response.put('mtu', LOOPBACK_MTU);
      }
      // Set the window only for an ephemeral port. A fixed port shares its socket with the open archive session.
      if (response.get('endpoint')?.endsWith(':0') && !response.containsKey('rcv-wnd')) {
        response.put('rcv-wnd', WINDOW_LENGTH);
        response.put('so-rcvbuf', WINDOW_LENGTH);
      }
      const source = {
        responseTermLength: RESPONSE_TERM_LENGTH,
        memberId,
        credentialsSupplier,
        controlChannel: withEndpoint(channels.request, archiveEndpoint),
        controlStreamId: settings.controlRequestStreamId,
        replicationChannel: response.toString(),
        progressTimeoutNs: config.replicationProgressTimeoutNs,
      };
      return new ArchiveFileSource(archive, source, clusterId);
    });
    const directory = Buffer.from(origin?.directory ?? []).toString();
    const isLocal = readsLocalFiles && origin !== undefined && diskIdOf(platform.files, directory) === origin.diskId;
    this.pool = new SourcePool(
      platform.clock,
      isLocal ? [directorySource(platform.files, directory), ...remoteSources] : remoteSources,
    );
    this.#archive = archive;
    const serviceId = lists.findIndex(({ length }) => length > 0);
    const file = lists[serviceId]?.at(-1);
    // Reads one byte periodically, so that the member postpones purging even while the backup reads only local files.
    const firstByte = file && { clusterId, serviceId, fileName: storedName(file.name), position: 0, length: 1 };
    this.#sendKeepAlive = () => firstByte && archive.request('ReadFileRequest', firstByte);
  }

  poll(): void {
    const nowNs = this.#archive.config.platform.clock.nanoTime();
    this.pool.poll();
    if (nowNs >= this.#nextKeepAliveNs && this.#archive.state === 'CONNECTED') {
      this.#nextKeepAliveNs = nowNs + KEEP_ALIVE_INTERVAL_NS;
      this.#sendKeepAlive();
    }
  }
}

function diskIdOf(files: Files, directory: string): number | undefined {
  try {
    return readNewestCopy(files, directory)?.diskId;
  } catch {
    return undefined; // unreadable, for example because the directory belongs to another user
  }
}

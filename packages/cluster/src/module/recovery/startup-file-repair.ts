// SPDX-License-Identifier: Apache-2.0
/**
 * Copies the files of the services from the other members. These are the files that a snapshot lists, whether this
 * member took the snapshot or copied it. See docs/internals/recovery.md#service-files.
 */
import { AeronError, plainText, type Task, withFields } from '@aeron/core/internal';
import { type FileLists, fileFix, filePath } from '../../files/service-file-list.ts';
import { type CopiedFiles, copiedText, FileCopier, incompleteText } from '../../recordings/copy-files.ts';
import { SourcePool } from '../../recordings/fetch-file.ts';
import { ArchiveFileSource, type MemberArchive } from '../../recordings/file-sources.ts';
import { memberSource } from '../../recordings/replicate.ts';
import type { DiskAccess } from './start-dependencies.ts';

/** The archives of the other members, voters first. */
export function otherArchives({
  archive,
  config,
  membership,
}: Pick<DiskAccess, 'archive' | 'config' | 'membership'>): MemberArchive[] {
  const { ids } = membership.voters;
  return membership.others
    .toSorted((a, b) => Number(ids.includes(b.id)) - Number(ids.includes(a.id)))
    .map((member) => ({ ...memberSource(config, archive, member), memberId: member.id }));
}

export class StartupFileRepair {
  readonly #disk: DiskAccess;
  readonly #copier: FileCopier;
  #lastFailure = '';
  /** Describes the data that the last attempt could not copy. Set only if the first source member kept responding. */
  #lastMissingData: string | undefined;

  /** @param intactFiles the files that are known to be intact on this member. */
  constructor(disk: DiskAccess, intactFiles: FileLists) {
    this.#disk = disk;
    this.#copier = new FileCopier(disk.platform, disk.config.servicesDirectoryName, intactFiles);
  }

  /**
   * Copies as much of the wanted files as the other members have. Any member can serve as a source, even one that is
   * waiting for a repair itself, because the copied data is verified against the snapshot.
   *
   * @param preferredMemberId the member to try first.
   * @throws Error if the disk of this member fails.
   */
  *copy(
    wantedLists: FileLists,
    preferredMemberId?: number,
    connectTimeoutNs?: number,
  ): Task<CopiedFiles & { hasPreferredResponded: boolean }> {
    const { archive, config, logger, platform } = this.#disk;
    const sources = otherArchives(this.#disk)
      .sort((a, b) => Number(b.memberId === preferredMemberId) - Number(a.memberId === preferredMemberId))
      .map((each) => new ArchiveFileSource(archive, each, config.clusterId));
    const pool = new SourcePool(platform.clock, sources, connectTimeoutNs);
    try {
      const onProgress = logger.beginProgress('REPAIR_PROGRESS', 'copying service files:');
      const copied = yield* this.#copier.copyAvailable(wantedLists, pool, onProgress);
      if (copied.fileCount > 0) {
        logger.log(
          'REPAIR_PROGRESS',
          withFields`member ${config.clusterMemberId} copied service files: ${copiedText(copied)}`,
        );
      }
      return { ...copied, hasPreferredResponded: copied.incomplete.length === 0 || sources[0]?.poll() === true };
    } finally {
      pool.close();
    }
  }

  /**
   * Copies the wanted files, and decides whether the snapshots are usable. Missing blocks are accepted only if the
   * services can run without them, and if two attempts show that the member `preferredMemberId` is missing them too.
   * One attempt is not enough, because that member's retention may just have deleted the snapshots with their files.
   *
   * @returns whether the member may use the snapshots.
   * @throws the errors of `copy`.
   */
  *complete(wantedLists: FileLists, preferredMemberId?: number): Task<boolean> {
    const { config, onError, platform } = this.#disk;
    const { incomplete, hasPreferredResponded } = yield* this.copy(wantedLists, preferredMemberId);
    const neededFile = incomplete.find(
      ({ directory, file }) => platform.files.kind(filePath(directory, file.name, 'needed')) !== 'none',
    );
    const incompleteFile = neededFile ?? incomplete[0];
    // Summarise the missing data, to compare attempts. Range ends are omitted, because a growing file's length varies.
    const missingData = incomplete.map(({ file, missing }) => `${file.name} ${missing[0]?.from}`).join();
    if (
      incompleteFile === undefined ||
      (neededFile === undefined && hasPreferredResponded && missingData === this.#lastMissingData)
    ) {
      return true;
    }
    this.#lastMissingData = hasPreferredResponded ? missingData : undefined;
    const failure = plainText(incompleteText(incompleteFile)).replace(/correlationId=\d+/g, '');
    if (failure !== this.#lastFailure) {
      const fix = neededFile === undefined ? '' : `. ${fileFix(config.clusterDirectoryName)}`;
      const text = withFields`${incompleteText(incompleteFile)}. The member keeps retrying, including with newer snapshots${fix}`;
      onError(new AeronError('COPY_FAILED', text));
    }
    this.#lastFailure = failure;
    return false;
  }
}

// SPDX-License-Identifier: Apache-2.0
/**
 * Gets the files of the services from the other members, for the member's own snapshots or for copied ones. See
 * ADR 238.
 */
import type { ArchiveSession } from '@aeron/archive/low-level';
import { AeronError, isAeronError, type Task } from '@aeron/core/internal';
import { FILE_REMEDY, type FileLists } from '../../files/service-file-list.ts';
import { copiedText, FileCopier } from '../../recordings/copy-files.ts';
import { ArchiveFileSource } from '../../recordings/file-sources.ts';
import { memberSource } from '../../recordings/replicate.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';

export class FileRepair {
  readonly #disk: ModuleDependencies & { readonly archive: ArchiveSession };
  readonly #copier: FileCopier;
  #lastFailure = '';

  /** @param intact the files that this member is known to have. */
  constructor(disk: ModuleDependencies & { readonly archive: ArchiveSession }, intact: FileLists) {
    this.#disk = disk;
    this.#copier = new FileCopier(disk.platform, disk.config.servicesDirectoryName, intact);
  }

  /**
   * Any member can help, also one that waits for a repair itself: the snapshot says what each file must be.
   *
   * @param firstId the member to ask first.
   * @returns false if a file is still lacking. @throws Error if the disk of this member fails.
   */
  *complete(wanted: FileLists, firstId?: number): Task<boolean> {
    const { archive, config, notice, onError, roster } = this.#disk;
    const sources = [...roster.others]
      .sort((a, b) => Number(b.id === firstId) - Number(a.id === firstId))
      .map((member) => new ArchiveFileSource(archive, memberSource(config, archive, member), config.clusterId));
    try {
      const copied = yield* this.#copier.copy(wanted, sources);
      if (copied.fileCount > 0) {
        notice(`member ${config.clusterMemberId} has copied files of its services: ${copiedText(copied)}`);
      }
      return true;
    } catch (error) {
      if (!isAeronError(error, 'SNAPSHOT_UNUSABLE')) {
        throw error;
      }
      const failure = error.message.replace(/correlationId=\d+/g, '');
      if (failure !== this.#lastFailure && sources.length > 0) {
        const advice = `The member goes on trying, also with newer snapshots. If no member has an intact copy, restore a backup. ${FILE_REMEDY}`;
        onError(new AeronError('CLUSTER', `${error.message}. ${advice}`, { category: 'WARN' }));
      }
      this.#lastFailure = failure;
      return false;
    }
  }
}

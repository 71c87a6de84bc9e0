// SPDX-License-Identifier: Apache-2.0
/** Archives and applications of a test, which are closed with it whatever happens, and their directories. */
import { rmSync } from 'node:fs';
import {
  type ArchiveAddress,
  type ArchiveClientOptions,
  type ArchiveUser,
  type ArchiveUserKind,
  connectArchiveUser,
} from './archive-users.ts';
import { type ArchiveKind, type ArchiveStart, type InteropArchive, startArchive } from './archives.ts';

export class ArchiveInteropFixture {
  readonly #archives: InteropArchive[] = [];
  readonly #users: ArchiveUser[] = [];

  async archive(kind: ArchiveKind, start?: ArchiveStart): Promise<InteropArchive> {
    const archive = await startArchive(kind, start);
    this.#archives.push(archive);
    return archive;
  }

  async user(kind: ArchiveUserKind, address: ArchiveAddress, options?: ArchiveClientOptions): Promise<ArchiveUser> {
    const user = await connectArchiveUser(kind, address, options);
    this.#users.push(user);
    return user;
  }

  /** Closes the applications, then the archives. An error of one does not keep the others from being closed. */
  async close(): Promise<void> {
    const archives = this.#archives.splice(0);
    const failures = [
      ...(await Promise.allSettled(this.#users.splice(0).map(({ client }) => client.close()))),
      ...(await Promise.allSettled(archives.map((archive) => archive.close()))),
    ].flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
    for (const { archiveDirectory } of archives) {
      rmSync(archiveDirectory, { recursive: true, force: true });
    }
    if (failures.length > 0) {
      throw new AggregateError(failures, failures.map(String).join('; '));
    }
  }
}

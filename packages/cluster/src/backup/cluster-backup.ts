// SPDX-License-Identifier: Apache-2.0
import { EventEmitter } from 'node:events';
import { type RunningServer, runServer, threadPlatform } from '@aeron/core/internal';
import { assembleBackup } from './assemble-backup.ts';
import type { ClusterBackupEvents, ClusterBackupState } from './backup-dependencies.ts';
import { type ClusterBackupOptions, planBackup } from './backup-options.ts';

/**
 * Copies the snapshots and the committed log of a cluster, and follows the log. It does not vote and runs no service.
 * It needs a media driver and an archive on its own machine.
 *
 * @source aeron-cluster/ClusterBackup
 */
export class ClusterBackup extends EventEmitter<ClusterBackupEvents> implements AsyncDisposable {
  #running!: RunningServer;
  #state: ClusterBackupState = 'BACKUP_QUERY';
  #logPosition = 0;

  private constructor() {
    super();
    this.on('state', (state) => {
      this.#state = state;
    });
    this.on('liveLogProgress', (position) => {
      this.#logPosition = position;
    });
  }

  /**
   * Launches a backup. It continues what its directory and its archive have. The cluster need not be running yet.
   *
   * @throws ConfigurationError; AeronError ACTIVE_MARK_FILE if the directory is in use; DRIVER_TIMEOUT without a media
   * driver; TIMEOUT without an archive.
   */
  static async launch(options: ClusterBackupOptions): Promise<ClusterBackup> {
    const plan = planBackup(options);
    const platform = threadPlatform(plan.platform);
    const backup = new ClusterBackup();
    const server = await assembleBackup({ ...plan, platform }, backup.emit.bind(backup));
    backup.#running = await runServer(server, platform, 'guest');
    return backup;
  }

  /** The current step of the backup. */
  get state(): ClusterBackupState {
    return this.#state;
  }

  /** The position up to which the log is copied. 0 until a member sends it. */
  get logPosition(): number {
    return this.#logPosition;
  }

  /**
   * Resolves after `close`. Rejects if the backup loses its media driver, its archive or its disk. Needs no handler.
   */
  get closed(): Promise<void> {
    return this.#running.closed;
  }

  /** Stops copying. Idempotent. */
  close(): Promise<void> {
    return this.#running.close();
  }

  /** Like `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

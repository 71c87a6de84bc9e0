// SPDX-License-Identifier: Apache-2.0
/** The replications whose end a client waits for. Their signals go to one session, so they end with it. */
import { withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import type { ArchiveRequestName } from './archive-proxy.ts';
import type { RecordingSignalEvent } from './recording-descriptor.ts';

export class RunningReplications {
  /** The ids of which either the response or the last signal has come. They can be handled in either order. */
  readonly #ids = new Set<number>();

  onResponse(name: ArchiveRequestName, replicationId: number): void {
    if (name === 'ReplicateRequest2') {
      this.#toggle(replicationId);
    }
  }

  onSignal({ signal, correlationId }: RecordingSignalEvent): void {
    if (signal === 'REPLICATE_END') {
      this.#toggle(Number(correlationId));
    }
  }

  /** Call it when the session is lost. @returns an error for each replication. */
  abandon(): ArchiveError[] {
    const text = 'lost the connection to the archive, so the end of a replication will not be signalled';
    const errors = [...this.#ids].map((id) => {
      const message = withFields`${text}: replicationId=${id}. Call replicate again with dstRecordingId`;
      return new ArchiveError('UNKNOWN_REPLICATION', message, { correlationId: id });
    });
    this.#ids.clear();
    return errors;
  }

  #toggle(id: number): void {
    if (!this.#ids.delete(id)) {
      this.#ids.add(id);
    }
  }
}

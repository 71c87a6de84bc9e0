// SPDX-License-Identifier: Apache-2.0
/** Receives the replay of a member's recording, and stores it as parts. */
import type { Replay } from '@aeron/archive';
import { openReplay, type ReplayTarget } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import { alignFrame } from '@aeron/codecs/internal';
import { AeronError, type AtomicBuffer, type Task, toError, watchProgress } from '@aeron/core/internal';

const BLOCK_LENGTH = 1024 * 1024;

export class ReplayCopy {
  readonly #archive: ArchiveSession;
  readonly #onFrame: (buffer: AtomicBuffer, offset: number) => void;
  #replay: Replay | undefined;
  #failure: Error | undefined;
  #stopPosition = Number.POSITIVE_INFINITY;
  /** All frames before this position have been passed to `onFrame`. */
  position = 0;

  constructor(archive: ArchiveSession, onFrame: (buffer: AtomicBuffer, offset: number) => void) {
    this.#archive = archive;
    this.#onFrame = onFrame;
  }

  *open(target: ReplayTarget): Task<void> {
    const { position = 0, length = Number.POSITIVE_INFINITY } = target.params;
    this.position = position;
    this.#stopPosition = position + length;
    const onError = (error: Error): void => {
      this.#failure ??= error;
    };
    this.#replay = length === 0 ? undefined : yield* openReplay(this.#archive, { ...target, onError });
  }

  /** @returns the number of bytes that have arrived. @throws Error if the replay ended early; errors of `onFrame`. */
  poll(): number {
    const image = this.#replay?.image;
    if (image === undefined) {
      return 0;
    }
    const length = image.blockPoll(this.#onBlock, BLOCK_LENGTH);
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
    this.position += length;
    if (this.position >= this.#stopPosition) {
      this.close(); // close it now, because an active replay prevents the member from purging the recording
    } else if (length === 0 && (image.isClosed || image.isEndOfStream)) {
      throw new AeronError('CLUSTER', 'the member ended the replay early, because it is down or in an election');
    }
    return length;
  }

  /**
   * Waits until the copy has reached the position. The caller must keep polling in the meantime.
   *
   * @param timeoutMessage the error message if nothing arrives within the timeout.
   */
  *awaitPosition(position: number, timeoutNs: number, timeoutMessage: string): Task<void> {
    const checkProgress = watchProgress(this.#archive.config.platform.clock, timeoutNs, timeoutMessage);
    while (this.position < position) {
      checkProgress(this.position);
      yield 'COPY_RECORDING';
    }
  }

  close(): void {
    this.#replay?.close();
    this.#replay = undefined;
  }

  readonly #onBlock = (buffer: AtomicBuffer, offset: number, length: number): void => {
    try {
      for (let at = offset; at < offset + length; at += alignFrame(buffer.getInt32(at))) {
        this.#onFrame(buffer, at);
      }
    } catch (error) {
      // Rethrown by `poll`, because an error thrown here would go to the Aeron client's error handler.
      this.#failure = toError(error);
    }
  };
}

// SPDX-License-Identifier: Apache-2.0
/**
 * The signals of a replication. Clients expect REPLICATE_END before STOP. The recording has stopped before both, so a
 * client may use it after either signal.
 */
import { ControlRequest } from '../control/control-request.ts';

type Signal = Parameters<ControlRequest['signal']>;

export class ReplicationRequest extends ControlRequest {
  #heldStop: Signal | undefined;
  #hasEnded = false;

  /** The request for the replication got its id at once. */
  override get isAnswered(): boolean {
    return true;
  }

  override signal(...signal: Signal): void {
    if (signal[0] === 'STOP' && !this.#hasEnded) {
      this.#heldStop = signal;
    } else {
      super.signal(...signal);
    }
  }

  end(recordingId: number): void {
    this.#hasEnded = true;
    super.signal('REPLICATE_END', recordingId);
    if (this.#heldStop !== undefined) {
      super.signal(...this.#heldStop);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
/** The clients that get the signals and errors of a recording subscription. */
import type { ControlRequest } from '../control/control-request.ts';

export class Requesters {
  /** The request that started the subscription. Undefined for a stored request. */
  readonly first: ControlRequest | undefined;
  /** The newest request of each client. Several clients can state the same stored request. */
  all: readonly ControlRequest[];

  constructor(first?: ControlRequest) {
    this.first = first;
    this.all = first === undefined ? [] : [first];
  }

  get isForCluster(): boolean {
    return this.first?.session.shouldProtectRecordings === true;
  }

  add(request: ControlRequest): void {
    this.all = [...this.all.filter(({ session }) => !session.isDone && session !== request.session), request];
  }

  fail(error: unknown): void {
    for (const request of this.all) {
      request.fail(error);
    }
  }
}

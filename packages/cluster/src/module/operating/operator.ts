// SPDX-License-Identifier: Apache-2.0
/** Takes requests to transfer leadership or to purge, from the application and from tools. */
import { AeronError } from '@aeron/core/internal';
import type { ServiceLink, ToolRequestHandlers } from '../services/service-link.ts';
import type { Maintenance } from './maintenance.ts';
import { type PurgeOptions, type PurgeResult, purgeLines } from './purge.ts';
import type { Outcome } from './task-queue.ts';

export class Operator {
  readonly #maintenance: () => Maintenance | undefined;

  /** @param maintenance returns undefined while the member starts. */
  constructor(maintenance: () => Maintenance | undefined) {
    this.#maintenance = maintenance;
  }

  get isLeader(): boolean {
    return this.#maintenance()?.isLeader === true;
  }

  transferLeadership(transfereeId: number): Promise<number> {
    return new Promise((resolve, reject) =>
      this.#started(reject)?.transferLeadership(transfereeId, { resolve, reject }),
    );
  }

  purge(options: PurgeOptions): Promise<PurgeResult> {
    return new Promise((resolve, reject) => this.#started(reject)?.purge(options, { resolve, reject }));
  }

  /** The handlers use no promises, because the module's thread may block its event loop. */
  toolHandlers(link: ServiceLink): ToolRequestHandlers {
    return {
      TransferLeadershipRequest: ({ correlationId, transfereeMemberId }) => {
        const outcome = answer(link, correlationId, (leaderId: number) => `member ${leaderId} leads`);
        this.#started(outcome.reject)?.transferLeadership(transfereeMemberId, outcome);
      },
      PurgeRequest: ({ correlationId, isDryRun, snapshotCount }) => {
        const outcome = answer(link, correlationId, (result: PurgeResult) => purgeLines(result, isDryRun).join('\n'));
        this.#started(outcome.reject)?.purge({ isDryRun, snapshotCount: snapshotCount || undefined }, outcome);
      },
    };
  }

  #started(reject: (error: Error) => void): Maintenance | undefined {
    const maintenance = this.#maintenance();
    if (maintenance === undefined) {
      reject(new AeronError('CLUSTER', 'the member has not started yet'));
    }
    return maintenance;
  }
}

function answer<Result>(link: ServiceLink, correlationId: number, textOf: (result: Result) => string): Outcome<Result> {
  const post = (isDone: boolean, text: string): void =>
    link.post('OperatorResponse', { correlationId, isDone, text: text.replace(/\P{ASCII}/gu, '?') });
  return { resolve: (result) => post(true, textOf(result)), reject: ({ message }) => post(false, message) };
}

// SPDX-License-Identifier: Apache-2.0
/** Applies the retention limits of the settings at regular intervals, and tells the operator what it deletes. */
import { NS_PER_MS, toError } from '@aeron/core/internal';
import type { Session } from '../conductor/sessions.ts';
import type { ArchiveConfig } from '../config/archive-config.ts';
import type { ServerOperations } from '../server-operations.ts';
import { type RetentionOutcome, type RetentionPass, type RetentionRules, retentionPass } from './retention-pass.ts';

/** Whether the settings have any limit. */
export function hasRetention(config: ArchiveConfig): boolean {
  const { retentionMaxAgeNs, retentionMaxBytes, retentionMaxCount } = config;
  return [retentionMaxAgeNs, retentionMaxBytes, retentionMaxCount].some((limit) => limit !== undefined);
}

export class Retention implements Session {
  readonly isDone = false;
  readonly #archive: ServerOperations;
  readonly #notice: (text: string) => void;
  /** The last notice about each recording, so that it is not repeated at each pass. */
  readonly #notices = new Map<number, string>();
  #nextNs: number | undefined;
  #pass: RetentionPass | undefined;

  /** @param notice called for each deletion, and for each one that has to wait. */
  constructor(archive: ServerOperations, notice: (text: string) => void) {
    this.#archive = archive;
    this.#notice = notice;
  }

  get isDormant(): boolean {
    return this.#pass === undefined;
  }

  /** The first pass comes after an interval, so that an operator can still stop an archive with wrong limits. */
  doWork(nowNs: number): number {
    const { retentionIntervalNs } = this.#archive.dependencies.config;
    this.#nextNs ??= nowNs + retentionIntervalNs;
    if (this.#pass === undefined && nowNs < this.#nextNs) {
      return 0;
    }
    this.#pass ??= retentionPass(this.#archive, rulesOf(this.#archive.dependencies.config));
    if (!this.#step(this.#pass)) {
      this.#pass = undefined;
      this.#nextNs = nowNs + retentionIntervalNs;
    }
    return 1;
  }

  close(): void {
    this.#pass = undefined;
  }

  /** A failure ends the pass, not the retention. @returns whether the pass goes on. */
  #step(pass: RetentionPass): boolean {
    try {
      const { value, done } = pass.next();
      if (value !== undefined) {
        this.#notify(value.recordingId, noticeOf(value));
      }
      return done !== true;
    } catch (error) {
      this.#archive.dependencies.onError(toError(error));
      return false;
    }
  }

  #notify(recordingId: number, text: string): void {
    if (this.#notices.get(recordingId) !== text) {
      this.#notices.set(recordingId, text);
      this.#notice(text);
    }
  }
}

function rulesOf(config: ArchiveConfig): RetentionRules {
  return {
    maxAgeMs: config.retentionMaxAgeNs === undefined ? undefined : config.retentionMaxAgeNs / NS_PER_MS,
    maxBytes: config.retentionMaxBytes,
    maxCount: config.retentionMaxCount,
    streamIds: config.retentionStreamIds?.map(Number),
    isDryRun: config.retentionDryRun,
  };
}

function noticeOf({ recordingId, newStartPosition, deletedBytes, isDeleted, problem }: RetentionOutcome): string {
  const part = newStartPosition === undefined ? 'all' : `before position ${newStartPosition}`;
  const what = `recordingId=${recordingId} part=${part} bytes=${deletedBytes}`;
  if (problem !== undefined) {
    return `retention will try again to delete: ${what}: ${problem}`;
  }
  return `retention ${isDeleted ? 'deletes' : 'would delete'}: ${what}`;
}

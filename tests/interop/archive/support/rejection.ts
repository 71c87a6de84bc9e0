// SPDX-License-Identifier: Apache-2.0
import { ArchiveError } from '@aeron/archive';
import { RejectionByJava } from '../../support/java-peer.ts';

/** Why an archive rejects a request. */
export interface Rejection {
  /** Name of the error code. */
  readonly errorCode: string;
  readonly text: string;
}

/** @throws if the archive does not reject it, or the error is of another kind. */
export async function rejectionBy(operation: Promise<unknown>): Promise<Rejection> {
  try {
    await operation;
  } catch (error) {
    if (error instanceof ArchiveError) {
      return { errorCode: error.errorCode, text: error.message };
    }
    const errorCode = error instanceof RejectionByJava ? /errorCode=(\w+)/.exec(error.message)?.[1] : undefined;
    if (error instanceof RejectionByJava && errorCode !== undefined) {
      return { errorCode, text: error.message };
    }
    throw error;
  }
  throw new Error('the archive did not reject');
}

/** The error code of a rejection. @throws as `rejectionBy`. */
export async function rejectionOf(operation: Promise<unknown>): Promise<string> {
  return (await rejectionBy(operation)).errorCode;
}

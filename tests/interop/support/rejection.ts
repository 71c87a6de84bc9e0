// SPDX-License-Identifier: Apache-2.0
/** A driver's error for a request that it rejected, as reported by either client. */

export interface Rejection {
  readonly code: number;
  readonly text: string;
}

/** @returns undefined when there was none. @throws any error that is not a rejection by a driver. */
export async function rejectionOf(action: Promise<unknown>): Promise<Rejection | undefined> {
  try {
    await action;
    return undefined;
  } catch (error) {
    const text = error instanceof Error ? error.message : String(error);
    if (error instanceof Error && 'errorCodeValue' in error) {
      return { code: Number(error.errorCodeValue), text };
    }
    const code = /errorCodeValue=(-?\d+)/.exec(text);
    if (code === null) {
      throw error;
    }
    return { code: Number(code[1]), text };
  }
}

// SPDX-License-Identifier: Apache-2.0
/** Skips tests that this machine can't run. tools/jest/reporter.cjs prints the reasons at the end of a run. */

export const NOT_LINUX = process.platform === 'linux' ? undefined : 'the test needs Linux';
/** Windows has no signals, FIFOs or file modes, and can't delete a mapped file. */
export const NOT_POSIX = process.platform === 'win32' ? 'the test needs POSIX' : undefined;
export const NOT_ROOT = process.geteuid?.() === 0 ? undefined : 'the test needs root';

/** `it` and `it.each`, for tests that are skipped if there is a reason. */
export function itUnless(reason: string | undefined): jest.It {
  return reason === undefined ? it : withReason(it.skip, reason);
}

/** `describe` and `describe.each`, for tests that are skipped if there is a reason. */
export function describeUnless(reason: string | undefined): jest.Describe {
  return reason === undefined ? describe : withReason(describe.skip, reason);
}

function withReason<Declare extends jest.It | jest.Describe>(skip: Declare, reason: string): Declare {
  const titled = (declare: (title: string, body: () => undefined) => void) => (title: string, body: () => undefined) =>
    declare(`[skipped: ${reason}] ${title}`, body);
  return Object.assign(titled(skip), { each: (rows: unknown[]) => titled(skip.each(rows)) }) as unknown as Declare;
}

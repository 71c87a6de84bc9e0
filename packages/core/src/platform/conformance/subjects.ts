// SPDX-License-Identifier: Apache-2.0
/**
 * The subject of a conformance suite: an implementation of the platform, with helper functions that differ between the
 * real and the simulated platform. The suites use jest's globals only when a suite is called, not at import.
 */
import type { Platform } from '../platform.ts';

/** An implementation, prepared for one test. */
export interface Subject {
  readonly platform: Platform;
  /** An existing, empty directory. */
  readonly directory: string;
  /** Advances time by at most a few ms. The time is real or virtual, depending on the platform. */
  pass(): Promise<void>;
  /** Releases the resources of this subject. */
  dispose(): void;
}

/** Creates a new subject for each test. */
export type MakeSubject = () => Subject;

/**
 * How many times `eventually` calls `pass` before giving up. That many calls take at least two minutes of real time.
 * The limit is high because starting a thread or looking up a name can take many seconds on a busy machine.
 */
const PASSES_MAX = 120_000;

/** Waits until the condition is true. @throws Error when it is still false after `PASSES_MAX` attempts. */
export async function eventually(subject: Subject, what: string, condition: () => boolean): Promise<void> {
  for (let i = 0; !condition(); i++) {
    if (i === PASSES_MAX) {
      throw new Error(`did not happen: ${what}`);
    }
    await subject.pass();
  }
}

/** Defines the tests of a suite. Each test gets its own subject, which is disposed of afterwards. */
export function withSubject(
  make: MakeSubject,
): (name: string, test: (subject: Subject) => void | Promise<void>) => void {
  return (name, test) => {
    it(name, async () => {
      const subject = make();
      try {
        await test(subject);
      } finally {
        subject.dispose();
      }
    });
  };
}

/**
 * Whether the subject runs on Windows. The ways in which Windows differs are documented in the platform's interfaces.
 */
export function isOnWindows({ platform }: Subject): boolean {
  return platform.host.operatingSystem === 'win32';
}

/** The `code` of the error that the call throws; undefined when it returns. */
export function thrownCode(call: () => unknown): unknown {
  try {
    call();
    return undefined;
  } catch (error) {
    return (error as { code?: unknown }).code ?? error;
  }
}

/** Returns test data: the bytes 0, 1, 2, … modulo a prime, so that each page has different content. */
export function pattern(length: number, start = 0): Uint8Array {
  return Uint8Array.from({ length }, (_, index) => (start + index) % 251);
}

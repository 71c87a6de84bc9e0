// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));
/** The name that the guide gives to the image of each target of the Dockerfile. */
export const IMAGES = {
  driver: 'aeronmd',
  archive: 'aeron-archive',
  cluster: 'aeron-cluster',
  samples: 'aeron-samples',
};

export interface Result {
  readonly code: number;
  /** Standard output and standard error. */
  readonly output: string;
}

/** A machine with Docker, systemd and our images, on which the test is root. */
export interface Machine {
  /** Runs a script with `bash -e`, in a directory that the test also sees. */
  run(script: string): Promise<Result>;
  /** Stops Docker with all containers, and starts it again. A guest reboots for that. */
  reboot(): Promise<void>;
  /** Kills the machine, which loses its page cache, and boots it again. Only a guest has this. */
  cutPower?(): Promise<void>;
  close(): Promise<void>;
}

/** Emulation on a busy machine is very slow, so the test checks only outcomes, and never how long they take. */
export const TIMEOUT_MS = 15 * 60_000;

export async function until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  for (const endMs = Date.now() + TIMEOUT_MS; !(await condition()); await sleep(200)) {
    if (Date.now() > endMs) {
      throw new Error(`timed out waiting for ${what}`);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
/** Starts and stops the driver of a polled measurement. */
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Aeron } from '@aeron/client';
import type { Contender, DriverProperties, ProgramArguments, ProgramName } from '../contenders/contender.ts';
import { newDirectory } from '../contenders/directories.ts';
import { Program, type Values } from '../contenders/program.ts';

const SETTLING_MS = 200;
const DRIVER_TIMEOUT_MS = 60_000;
const POLL_MS = 50;

/** Starts a program that uses the driver. */
type Start = (name: ProgramName, args: ProgramArguments) => Program;

/** Starts a driver, and stops it afterwards. */
export async function withDriver(
  contender: Contender,
  properties: DriverProperties,
  use: (start: Start) => Promise<Values>,
): Promise<Values> {
  const directory = newDirectory(contender.name);
  const program = new Program(contender.driver(directory, properties));
  try {
    await untilServing(directory, program);
    await sleep(SETTLING_MS);
    const result = await use((name, args) => new Program(contender.program(name, { directory, ...args }, properties)));
    if (program.hasEnded) {
      throw new Error(`the driver exited unexpectedly: ${program.errorOutput()}`);
    }
    return result;
  } finally {
    await program.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function untilServing(aeronDirectoryName: string, driver: Program): Promise<void> {
  const abort = new AbortController();
  const timer = setInterval(() => {
    if (driver.hasEnded) {
      abort.abort(new Error(`the driver did not start: ${driver.errorOutput()}`));
    }
  }, POLL_MS);
  try {
    const aeron = await Aeron.connect({ aeronDirectoryName, driverTimeoutMs: DRIVER_TIMEOUT_MS, signal: abort.signal });
    await aeron.close();
  } finally {
    clearInterval(timer);
  }
}

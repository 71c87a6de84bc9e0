// SPDX-License-Identifier: Apache-2.0
/** One measurement over UDP, with the given driver settings and the driver's MTU. */

import { freePort } from '../../../tests/support/ports.ts';
import type { DriverProperties } from '../contenders/contender.ts';
import type { Values } from '../contenders/program.ts';
import { type DriverExtras, kiloRate, type WorkloadFixture } from './workload.ts';

const STREAM_ID = 1001;

/** @returns thousands of messages per second. */
export function udpRate(
  { withDriver, scale }: WorkloadFixture,
  length: number,
  properties: DriverProperties,
  extras?: DriverExtras,
): Promise<number> {
  return withDriver(
    properties,
    async (driver) => {
      const channel = await newChannel();
      const { warmUpMs, windowMs } = scale;
      const place = { publish: channel, subscribe: channel, stream: STREAM_ID };
      return kiloRate(await driver.start('duplex', { ...place, kind: 'offer', length, warmUpMs, windowMs }).result());
    },
    extras,
  );
}

/** @param everyUs 0: without a pause. @returns percentiles, ns. */
export function udpRoundTrips(
  { withDriver, scale }: WorkloadFixture,
  everyUs: number,
  properties: DriverProperties,
): Promise<Values> {
  return withDriver(properties, async (driver) => {
    const { warmUpMs, windowMs } = scale;
    const place = { there: await newChannel(), back: await newChannel(), stream: STREAM_ID };
    return driver.start('circuit', { ...place, length: 32, everyUs, warmUpMs, windowMs }).result();
  });
}

async function newChannel(): Promise<string> {
  return `aeron:udp?endpoint=127.0.0.1:${await freePort()}`;
}

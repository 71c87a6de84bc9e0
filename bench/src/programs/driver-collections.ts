// SPDX-License-Identifier: Apache-2.0
/**
 * Loaded into the driver's process before the driver (`node --import`). Reports the time of garbage collection at exit.
 */
import { GcMonitor } from './collections.ts';

const collections = new GcMonitor();
process.once('exit', () => {
  process.stdout.write(`${JSON.stringify(collections.end())}\n`);
});

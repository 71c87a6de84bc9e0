// SPDX-License-Identifier: Apache-2.0
/** The table "What each symptom means" of docs/guides/operating.md, as rules. */
import { diagnoseDriver } from './driver-findings.ts';
import type { DriverState } from './driver-state.ts';
import { type Finding, SEVERITIES } from './finding.ts';
import { diagnoseFlow } from './flow-findings.ts';
import { type Flow, flowsOf } from './flows.ts';

/** @returns the most urgent finding first. */
export function explain(drivers: readonly DriverState[], flows: readonly Flow[] = flowsOf(drivers)): Finding[] {
  return [
    ...flows.flatMap((flow) =>
      [...diagnoseFlow(flow)].map((found) => ({ ...found, driverId: flow.driver.id, flowKey: flow.key })),
    ),
    ...drivers.flatMap((driver) => [...diagnoseDriver(driver)].map((found) => ({ ...found, driverId: driver.id }))),
  ].sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
}

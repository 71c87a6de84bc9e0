// SPDX-License-Identifier: Apache-2.0
/** Entry point of the worker thread that serves the health probes of a driver or an archive. */
import { driverHealthTarget } from '../health/driver-health.ts';
import { runHealthThread } from '../health/health-endpoint.ts';

void runHealthThread(driverHealthTarget);

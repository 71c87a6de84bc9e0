// SPDX-License-Identifier: Apache-2.0
/** The health endpoint, which driver, archive and cluster share. Not for applications. */
export { serveDriverProbes } from './health/driver-health.ts';
export {
  HEALTH_OPTION,
  healthSettings,
  runHealthThread,
  serveProbes,
} from './health/health-endpoint.ts';
export {
  gaugeLines,
  type Health,
  type HealthTarget,
  metricFamilyLines,
  unhealthy,
  withProblems,
} from './health/health-reader.ts';
export { stuckAgents } from './observe/heartbeats.ts';

// SPDX-License-Identifier: Apache-2.0
/** The health endpoint, which driver, archive and cluster share. Not for applications. */
export { answerDriverProbes } from './health/driver-health.ts';
export {
  answerProbes,
  HEALTH_OPTION,
  healthSettings,
  runHealthThread,
} from './health/health-endpoint.ts';
export {
  familyLines,
  gaugeLines,
  type Health,
  type HealthSubject,
  unhealthy,
  withProblems,
} from './health/health-reader.ts';
export { stuckAgents } from './observe/heartbeats.ts';

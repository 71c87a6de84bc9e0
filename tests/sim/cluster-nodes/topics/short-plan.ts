// SPDX-License-Identifier: Apache-2.0
import type { TopicsPlan } from './topics-script.ts';

/** The cheapest run that has all roles: one member, one topic, and programs that live for a short time. */
export const SHORT_PLAN: TopicsPlan = {
  nodes: 1,
  hasStandby: false,
  stepMs: 16,
  syncMs: 1,
  roundCount: 1,
  hasRestore: false,
  faults: ['power'],
  topics: [{ name: 'endless' }],
  programCount: 3,
  maxLifeMs: 6000,
  maxPauseMs: 400,
  deadlineMs: 1500,
  properties: {},
};

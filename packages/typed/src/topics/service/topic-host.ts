// SPDX-License-Identifier: Apache-2.0
/** The interfaces that the topic implementation needs from the typed service in which it runs. */

import type { Cluster } from '@aeron/cluster';
import type { EntryTime } from '@aeron/cluster/internal';
import type { EffectiveRules } from '@aeron/service-protocol/internal';
import type { Execution, WorkMeter } from '../../machine/budgets.ts';
import type { IdempotencyKeys } from '../../machine/idempotency-keys.ts';
import type { Replies } from '../../machine/replies.ts';
import type { Topics } from '../store/topics.ts';
import type { TimeEstimate } from './time-estimate.ts';

/** A call of a permission function that the service declared with `allow`. */
export interface PermissionCheck {
  readonly name: string;
  readonly value: unknown;
  /** The result if the service declares no permission with this name. */
  readonly fallback: boolean;
}

/**
 * Runs calls for one version of the service. In its methods, `isInLog` is false for leader-only calls, which must not
 * change the replicated state.
 */
export interface TopicHost {
  readonly rules: EffectiveRules;
  readonly entryContext: EntryTime;
  /** Runs a built-in call, and turns what it throws into its outcome. */
  runBuiltIn(isInLog: boolean, run: () => Execution): Execution;
  /** Evaluates a permission function of the service on a frozen copy of the value. Call it only within `runBuiltIn`. */
  allows(caller: string, check: PermissionCheck, isInLog: boolean): boolean;
  /** Whether the caller is denied this command or query regardless of its input. Only one member evaluates this. */
  forbidsAnyInput(caller: string, name: string): boolean;
}

/** The part of the replicated state that built-in calls change. */
export interface TopicState {
  readonly topics: Topics;
  readonly keys: IdempotencyKeys;
  readonly work: WorkMeter;
  readonly clients: { remove(identity: string): void };
}

export interface TopicDependencies {
  readonly cluster: Cluster;
  readonly replies: Replies;
  readonly state: TopicState;
  /** An estimate of cluster time. It differs between members, so use it only for queries and the leader's reads. */
  readonly time: TimeEstimate;
  /** The executor of the service's current version. */
  readonly executor: TopicHost;
}

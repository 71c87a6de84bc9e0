// SPDX-License-Identifier: Apache-2.0
/** Logs the built-in commands by which a caller changes permissions or deletes a topic. Each member logs them. */
import type { Cluster } from '@aeron/cluster';
import { CallerLogLimiter, describeFields, type LogCode, printable } from '@aeron/core/internal';
import type { Execution } from '../machine/budgets.ts';
import type { ServiceState } from '../state/service-state.ts';
import type { BuiltInCall } from './request-listener.ts';

interface AuditRule {
  readonly code: LogCode;
  readonly text: string;
  /** The input and result fields to include in the log message. `access` means the topic's access setting. */
  readonly fields: readonly string[];
  /** Whether only an admin may run the command. Log messages for all other commands are rate-limited. */
  readonly isAdminOnly?: true;
}

const GRANT_AUDIT_RULE = {
  code: 'PERMISSIONS_CHANGED',
  fields: ['caller', 'permissions', 'topics'],
  isAdminOnly: true,
} as const;
const TOPIC_ACCESS_AUDIT_RULE: AuditRule = {
  code: 'PERMISSIONS_CHANGED',
  text: 'topic access changed',
  fields: ['topic', 'access'],
};

const AUDITED_CALLS = new Map<string, AuditRule>([
  ['aeron.grant', { ...GRANT_AUDIT_RULE, text: 'permissions granted' }],
  ['aeron.revoke', { ...GRANT_AUDIT_RULE, text: 'permissions revoked' }],
  [
    'aeron.removeCaller',
    { ...GRANT_AUDIT_RULE, text: 'caller removed', fields: ['caller', 'newOwner', 'grantCount', 'topicCount'] },
  ],
  ['aeron.create', TOPIC_ACCESS_AUDIT_RULE],
  ['aeron.configure', TOPIC_ACCESS_AUDIT_RULE],
  ['aeron.declare', TOPIC_ACCESS_AUDIT_RULE],
  ['aeron.delete', { code: 'TOPIC_DELETED', text: 'topic deleted', fields: ['topic'] }],
]);

export class AuditLog {
  readonly #cluster: Cluster;
  readonly #state: ServiceState;
  readonly #logLimiter = new CallerLogLimiter();
  #suppressedCount = 0;

  constructor(cluster: Cluster, state: ServiceState) {
    this.#cluster = cluster;
    this.#state = state;
  }

  /** Runs a built-in command, and logs it if it succeeds. */
  run(call: BuiltInCall, execute: () => Execution): Execution {
    const row = AUDITED_CALLS.get(call.name);
    if (row === undefined) {
      return execute();
    }
    const input = Object(call.input);
    const earlierAccess = this.#accessOf(input.topic);
    const execution = execute();
    const { outcome } = execution;
    const access = this.#accessOf(input.topic);
    // Don't log a call that left the topic's access unchanged, because applications redeclare topics at each start.
    if (outcome.code === null && (row !== TOPIC_ACCESS_AUDIT_RULE || access !== earlierAccess)) {
      this.#log(row, call, { ...Object(outcome.result), ...input, access });
    }
    return execution;
  }

  #accessOf(topic: string): string {
    return JSON.stringify(this.#state.topics.all.get(topic)?.settings.access ?? {});
  }

  #log(
    { code, text, fields, isAdminOnly }: AuditRule,
    { caller, nowMs }: BuiltInCall,
    values: Record<string, unknown>,
  ): void {
    if (isAdminOnly === undefined && !this.#logLimiter.admit(caller, nowMs)) {
      this.#suppressedCount++;
      return;
    }
    const details = describeFields({
      logPosition: this.#cluster.logPosition,
      clusterTimeMs: nowMs,
      ...(this.#suppressedCount > 0 && { unloggedCount: this.#suppressedCount }),
      by: caller,
      ...Object.fromEntries(fields.map((field) => [field, values[field]])),
    });
    this.#suppressedCount = 0;
    this.#cluster.context.logger.log(code, { text: printable(`${text}: ${details.text}`), fields: details.fields });
  }
}

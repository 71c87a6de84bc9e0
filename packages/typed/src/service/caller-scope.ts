// SPDX-License-Identifier: Apache-2.0
/** Runs code on behalf of a caller, within a work budget, and decides what the service's permissions allow. */

import type { Cluster } from '@aeron/cluster';
import { nowMsOf } from '@aeron/cluster/internal';
import {
  type EffectiveRules,
  FrozenCopier,
  type Handler,
  inputSizeProblem,
  MAX_VALUE_LENGTH,
  type Permission,
} from '@aeron/service-protocol/internal';
import { reject } from '../machine/budgets.ts';
import type { ServiceState } from '../state/service-state.ts';
import type { PermissionCheck } from '../topics/service/topic-host.ts';
import { type ClusterValues, prepareGlobals, runDeterministically, runInUtc } from './deterministic-globals.ts';
import { requireKeptFields, validInputOf } from './valid-input.ts';

const inputCopier = new FrozenCopier('handler');
/**
 * Passed to a permission function in place of the input, and throws on any access. `allow` rejects functions that
 * declare an input parameter, but can't detect one that has a default value. Without this placeholder, that default
 * value would decide the permission.
 */
const NO_INPUT = new Proxy({}, { get: throwOnInputAccess, has: throwOnInputAccess, ownKeys: throwOnInputAccess });

function throwOnInputAccess(): never {
  throw new TypeError(
    'this permission function runs before schema validation, so it receives no input. To check the input, use allowInput',
  );
}

export class CallerScope {
  readonly #cluster: Cluster;
  readonly #state: ServiceState;
  readonly #rules: EffectiveRules;
  readonly #callerContext: object;
  readonly #deterministicValues: ClusterValues;
  #caller = '';
  #isInLog = false;

  /** @param stateView the tables as a permission function sees them. */
  constructor(cluster: Cluster, state: ServiceState, rules: EffectiveRules, stateView: object) {
    this.#cluster = cluster;
    this.#state = state;
    this.#rules = rules;
    this.#deterministicValues = {
      nowMs: () => nowMsOf(cluster),
      random: () => cluster.random(),
      featureLevel: () => state.scalars.featureLevel,
    };
    prepareGlobals();
    this.#callerContext = this.contextOf({ state: stateView });
  }

  /** Builds a context object that all calls share. Values that differ between calls, such as `caller`, are getters. */
  contextOf(fields: object, getters: Record<string, () => unknown> = {}): object {
    const allGetters = Object.entries({ caller: () => this.#caller, ...getters });
    const descriptors = allGetters.map(([name, get]) => [name, { get, enumerable: true }]);
    return Object.freeze(Object.defineProperties({ ...fields }, Object.fromEntries(descriptors)));
  }

  allows(caller: string, check: PermissionCheck, isInLog: boolean): boolean {
    const { name, value, fallback } = check;
    const { permissions } = this.#rules;
    const explicit = permissions.get(name);
    // The default permission `*` can restrict an action but never grant one. It skips `admin`, to avoid a lockout.
    const permission = explicit ?? (fallback && name !== 'admin' ? permissions.get('*') : undefined);
    if (permission === undefined) {
      return fallback;
    }
    return this.runAsCaller(
      caller,
      () => this.#evaluate(permission, explicit ? inputCopier.copy(value, name, MAX_VALUE_LENGTH) : NO_INPUT),
      isInLog,
    );
  }

  forbidsAnyInput(caller: string, name: string): boolean {
    const { commands, queries } = this.#rules;
    return (
      (commands.has(name) || queries.has(name)) && this.runAsCaller(caller, () => this.#forbidsAnyInput(name), false)
    );
  }

  /** Checks the current caller against `*`, the default permission for all calls. @throws Rejection FORBIDDEN. */
  requireDefaultPermission(): void {
    const name = '*';
    this.#requirePermission(name, this.#rules.permissions.get(name), undefined);
  }

  #evaluate(permission: Permission, value: unknown): boolean {
    return permission(this.#callerContext as never, value as never) === true;
  }

  /** @throws Rejection FORBIDDEN. */
  #requirePermission(name: string, permission: Permission | undefined, value: unknown): void {
    if (permission !== undefined && !this.#evaluate(permission, value)) {
      this.#throwForbidden(name);
    }
  }

  #throwForbidden(name: string): never {
    return reject('FORBIDDEN', `the caller does not have permission: name=${name} caller=${this.#caller}`);
  }

  runAsCaller<Result>(caller: string, run: () => Result, isInLog = true): Result {
    const { scalars, work } = this.#state;
    this.#caller = caller;
    this.#isInLog = isInLog;
    work.begin(this.#rules.limits.maxWork);
    try {
      const result = isInLog
        ? runDeterministically(this.#deterministicValues, run)
        : runInUtc(scalars.featureLevel, run);
      work.spend(0);
      return result;
    } finally {
      work.end();
    }
  }

  /** Runs the cheapest check first: input size, permission, schema, then any permission that needs the input. */
  authorizeAndValidate(handler: Handler, input: unknown, name: string, ignoredFields?: readonly string[]): unknown {
    const { inputPermissions, limits } = this.#rules;
    const problem = inputSizeProblem(input, limits.maxInputValues);
    if (problem !== undefined) {
      reject('INVALID_INPUT', problem);
    }
    if (this.#forbidsAnyInput(name)) {
      this.#throwForbidden(name);
    }
    const host = this.#isInLog ? undefined : this.#cluster.aeron.platform.host;
    const validInput = validInputOf(handler, input, limits.maxInputValues, host);
    if (ignoredFields !== undefined) {
      requireKeptFields(host, handler, { input, validInput, ignoredFields });
    }
    this.#requirePermission(name, inputPermissions.get(name), validInput);
    return validInput;
  }

  #forbidsAnyInput(name: string): boolean {
    const { permissions, inputPermissions } = this.#rules;
    const permission = permissions.get(name) ?? (inputPermissions.has(name) ? undefined : permissions.get('*'));
    return permission !== undefined && !this.#evaluate(permission, NO_INPUT);
  }
}

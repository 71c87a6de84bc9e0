// SPDX-License-Identifier: Apache-2.0
/** What the random runs know about one setting or channel parameter. */

export type Properties = Readonly<Record<string, string>>;

/**
 * The runs that may draw a row.
 *
 * - `anywhere`: all random runs.
 * - `scripted`: only the runs of this directory. The row changes a timeout, a path, an id or a guarantee on which the
 *   checks of the runs with random faults rely.
 * - `simulated`: only the simulated run of this directory, which has a host for each member, a backup and a standby.
 * - `real`: only the runs with real processes.
 */
export type Scope = 'anywhere' | 'scripted' | 'simulated' | 'real';

export interface DrawnRow {
  readonly scope: Scope;
  /** Valid values other than the default. A run replaces `{home}`, `{host}` and `{plugins}` for each member. */
  readonly values: readonly string[];
  /** Other settings without which the values are invalid or have no effect. */
  readonly needs?: Properties;
  /** Whether the values name something that Java does not have. In a mixed cluster, only our members get them. */
  readonly isOursOnly?: true;
}

/** A row without values. */
export interface UndrawnRow {
  readonly reason: string;
}

export type Rows = Readonly<Record<string, DrawnRow | UndrawnRow>>;

const inScope =
  (scope: Scope) =>
  (values: readonly (string | number | boolean)[], needs: Properties = {}): DrawnRow => ({
    scope,
    values: values.map(String),
    needs,
  });

export const anywhere = inScope('anywhere');
export const scripted = inScope('scripted');
export const simulated = inScope('simulated');
export const real = inScope('real');
export const oursOnly = (row: DrawnRow): DrawnRow => ({ ...row, isOursOnly: true });
export const none = (reason: string): UndrawnRow => ({ reason });

export const PLANNED = none('It says where a member is, so each run sets it from its own plan.');
export const PLUGIN = oursOnly(real(['{plugins}']));

/** The two rows of a thread's idle strategy. @param needs the settings with which that thread exists. */
export function idleRows(name: string, classNames: readonly string[], needs: Properties = {}): Rows {
  const fullName = (className: string): string => `org.agrona.concurrent.${className}IdleStrategy`;
  return {
    [name]: real(classNames.map(fullName), needs),
    [`${name}.init.args`]: real(['1-1-50us-2ms'], { ...needs, [name]: fullName('Backoff') }),
  };
}

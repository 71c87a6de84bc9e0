// SPDX-License-Identifier: Apache-2.0
/** The settings of aeron-typed, and the context of its commands. */
import { clusterToolSettings } from '@aeron/cluster/internal';
import type { ClusterToolContext } from '@aeron/cluster/internal-tool';
import { integer, type SettingsConfig, settingsTable } from '@aeron/core/internal';

/** The settings of aeron-typed: those of cluster-tool, plus `fromPosition`. */
export const typedToolSettings = settingsTable({
  ...clusterToolSettings.rows,
  fromPosition: integer({
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    doc: 'Process only the calls after this log position.',
  }),
});

export interface TypedToolCall extends ClusterToolContext {
  readonly settings: SettingsConfig<typeof typedToolSettings>;
}

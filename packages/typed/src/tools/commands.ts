// SPDX-License-Identifier: Apache-2.0
/** The commands of aeron-typed: those for typed services, and all those of cluster-tool. */
import { CLUSTER_COMMANDS, type CommandRow, withMarkFile } from '@aeron/cluster/internal-tool';
import { compare } from './compare.ts';
import { inspect } from './inspect.ts';
import { holdFeatureLevel, setServiceLimit } from './service-commands.ts';
import type { TypedToolCall } from './tool-call.ts';

export const COMMANDS: Readonly<Record<string, CommandRow<TypedToolCall>>> = {
  inspect: {
    group: 'Inspect a typed service',
    usage: '<service> [calls | tables] [name...]',
    doc: 'Prints the past calls or the tables of a typed service, from the files of a member or a backup.',
    options: ['archiveDirectoryName', 'scratchDirectoryName', 'pointId', 'fromPosition', 'to'],
    acceptsRestorePoints: true,
    run: inspect,
  },
  compare: {
    group: 'Inspect a typed service',
    usage: '<new-service> [deployed-service]',
    doc: 'Replays the stored log of a typed service with new code, and reports the first difference from the original results.',
    options: ['archiveDirectoryName', 'scratchDirectoryName', 'pointId', 'fromPosition', 'to'],
    acceptsRestorePoints: true,
    run: compare,
  },
  'set-limit': {
    group: 'Operate a typed service',
    usage: '<name> <size-or-default>',
    doc: 'Changes a limit of a typed service on all members, such as: set-limit tableMemoryBytes 2g.',
    ...withMarkFile(setServiceLimit),
  },
  'hold-feature-level': {
    group: 'Operate a typed service',
    doc: 'Pins the feature level (the version of the built-in behaviour) at its current value, so that an upgrade of the @aeron packages can be rolled back.',
    ...withMarkFile((context) => holdFeatureLevel(context, true)),
  },
  'finalize-feature-level': {
    group: 'Operate a typed service',
    doc: 'Completes an upgrade by letting the feature level (the version of the built-in behaviour) rise. After that, the members cannot roll back to a release that does not support the new level.',
    ...withMarkFile((context) => holdFeatureLevel(context, false)),
  },
  ...CLUSTER_COMMANDS,
};

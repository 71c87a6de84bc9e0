#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** Enables and disables event logging in a running process. It finds the process by a driver's Aeron directory. */
import { defaultAeronDirectory } from '@aeron/codecs/internal';
import { durationInMs, findCommand, nodePlatform, settingsTable, text } from '@aeron/core/internal';
import { runProgram } from '@aeron/core/internal-program';
import { sendControlRequest } from '../control/control-client.ts';
import { CONTROL_ACTIONS, type ControlAction, type ControlResponse } from '../control/control-messages.ts';

const settings = settingsTable({
  aeronDirectoryName: text({
    property: 'aeron.dir',
    doc: 'Selects the process to control, by the directory of its driver, archive or cluster member. Default: the current user’s driver directory.',
  }),
  component: text({
    default: 'driver',
    doc: 'Component whose events to configure: driver, archive, cluster, or a custom one.',
  }),
  timeoutMs: durationInMs({
    default: '5s',
    doc: 'Timeout for the target process to respond, in ms or with a unit.',
  }),
});

const COMMON_COMMAND_FIELDS = { usage: '[events]', options: ['aeronDirectoryName', 'timeoutMs', 'component'] };
const COMMANDS = {
  on: {
    group: 'Switch',
    doc: 'Starts logging the given events, in addition to those that are already logged.',
    ...COMMON_COMMAND_FIELDS,
  },
  set: { group: 'Switch', doc: 'Logs only the given events, and stops logging all others.', ...COMMON_COMMAND_FIELDS },
  off: { group: 'Switch', doc: 'Stops logging the given events.', ...COMMON_COMMAND_FIELDS },
  status: {
    group: 'Inspect',
    doc: 'Shows the enabled events of all components.',
    options: ['aeronDirectoryName', 'timeoutMs'],
  },
};

void runProgram({
  name: 'aeron-agent',
  description: 'Enables or disables event logging in a running process',
  arguments: [
    { usage: '<command>', doc: 'command to run', choices: CONTROL_ACTIONS },
    { usage: '[events]', doc: 'event groups, event names or event ids, separated by commas (default: all)' },
  ],
  commands: COMMANDS,
  settings,
  options: {
    aeronDirectoryName: '-d, --directory <path>',
    component: '-c, --component <name>',
    timeoutMs: '-t, --timeout <ms>',
  },
  examples: [
    'aeron-agent -d /dev/shm/aeron-me status',
    'aeron-agent -d /dev/shm/aeron-me on NAK_SENT,NAK_RECEIVED,RESEND',
    'aeron-agent -d /dev/shm/aeron-me set admin',
    'aeron-agent -d /dev/shm/aeron-me off            stops logging all events of the driver',
  ],
  run: async (context) => {
    const [action = 'status', events = 'all'] = context.arguments;
    findCommand(COMMANDS, action, context.arguments.slice(1));
    const { aeronDirectoryName, component, timeoutMs } = context.resolve();
    const platform = nodePlatform();
    const aeronDirectory = platform.files.canonical(aeronDirectoryName ?? defaultAeronDirectory(platform.host));
    const request = { action: action as ControlAction, component, events };
    const response = await sendControlRequest({ platform, aeronDirectory, timeoutMs }, request);
    context.print(statusText(response), response);
    return undefined;
  },
});

function statusText({ pid, components, droppedCount, failedCount, malformedCount, output }: ControlResponse): string {
  const lines = components
    .filter(({ events }) => events.length > 0)
    .map(({ component, events }) => `${component}: ${events.join(' ')}`);
  return [
    `pid=${pid} output=${output} dropped=${droppedCount} failed=${failedCount} malformed=${malformedCount}`,
    ...(lines.length === 0 ? ['no events are enabled for logging'] : lines),
  ].join('\n');
}

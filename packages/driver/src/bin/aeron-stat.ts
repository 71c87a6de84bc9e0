#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The program aeron-stat: shows the counters of a driver, live if standard output is a terminal. */
import type { SettingsConfig } from '@aeron/core/internal';
import { aeronStat, type StatOptions } from '../tools/aeron-stat/aeron-stat.ts';
import { explainStat } from '../tools/aeron-stat/explain-stat.ts';
import { liveStat } from '../tools/aeron-stat/live-stat.ts';
import { parseInterval, parseStatArguments, parseWatch } from '../tools/aeron-stat/stat-arguments.ts';
import type { ToolCall } from '../tools/tool-call.ts';
import { aeronStatSettings } from '../tools/tool-settings.ts';
import { NodeStatTerminal } from './stat-terminal.ts';
import { runToolProgram } from './tool-program.ts';

const DEFAULT_INTERVAL_MS = 1000;

void runToolProgram({
  name: 'aeron-stat',
  description: 'Shows the counters of a media driver',
  examples: [
    "aeron-stat type='^[1-9]$' stream=1001   positions of one stream, live",
    'aeron-stat watch=false > counters.txt   one snapshot',
    'aeron-stat --json -u 5000               a JSON document every 5 seconds',
    'aeron-stat --explain                    who is blocking whom, and what to do',
  ],
  arguments: [
    {
      usage: '[arguments...]',
      doc: 'delay=<s>, watch=<true|false>, and regular expressions that select counters: type= identity= session= stream= channel=',
    },
  ],
  settings: aeronStatSettings,
  options: { updateMs: '-u, --update <ms>', watch: '-w, --watch <boolean>', explain: '--explain' },
  run: (call, settings, args) => {
    const options = optionsOf(settings, args);
    if (settings.explain) {
      return explainStat(call);
    }
    return isScreen(call) && options.watch && !call.json ? live(call, options) : aeronStat(call, options);
  },
});

/** The live screen needs cursor control and a size. Containers and recorders can report a size of 0. */
function isScreen({ ports }: ToolCall): boolean {
  const { isTTY, columns, rows } = process.stdout;
  return isTTY && columns > 0 && rows > 0 && ports.host.environment['TERM'] !== 'dumb';
}

/** Arguments take precedence over options. */
function optionsOf(settings: SettingsConfig<typeof aeronStatSettings>, args: readonly string[]): StatOptions {
  const { filter, watch, updateIntervalMs } = parseStatArguments(args);
  const { updateMs, watch: watchOption } = settings;
  return {
    filter,
    watch: watch ?? (watchOption === undefined || parseWatch(watchOption)),
    updateIntervalMs:
      updateIntervalMs ?? (updateMs === undefined ? DEFAULT_INTERVAL_MS : parseInterval('update', updateMs)),
  };
}

/** Loads the terminal library only if there is a terminal. */
async function live(call: ToolCall, options: StatOptions): Promise<undefined> {
  const { createLogUpdate } = await import('log-update');
  const quitting = new AbortController();
  const signal = AbortSignal.any([call.signal, quitting.signal]);
  const openTerminal = () => new NodeStatTerminal(createLogUpdate, call.ports.host.environment, () => quitting.abort());
  await liveStat({ ...call, signal }, options, openTerminal);
}

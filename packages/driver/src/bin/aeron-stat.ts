#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The aeron-stat command: shows the counters of a driver, and refreshes them if stdout is a terminal. */

import { emitKeypressEvents } from 'node:readline';
import { styleText } from 'node:util';
import { EXIT_FAILURE, type SettingsConfig } from '@aeron/core/internal';
import { ProgramExit } from '@aeron/core/internal-program';
import type { createLogUpdate } from 'log-update';
import { aeronStat, explainStat, parseStatArguments, parseWatch, type StatOptions } from '../tools/aeron-stat.ts';
import { type LineStyle, liveStat, type ScreenLine, type ScrollKey, type StatTerminal } from '../tools/live-stat.ts';
import { aeronStatSettings, type ToolContext } from '../tools/tool-context.ts';
import { runToolProgram } from './tool-program.ts';

void runToolProgram({
  name: 'aeron-stat',
  description: 'Shows the counters of a media driver',
  examples: [
    "aeron-stat type='^[1-9]$' stream=1001   positions of one stream, live",
    'aeron-stat watch=false > counters.txt   one snapshot',
    'aeron-stat --json -u 5s                 a JSON document every 5 seconds',
    'aeron-stat --explain                    what blocks each stream, and what to do',
  ],
  arguments: [
    {
      usage: '[arguments...]',
      doc: 'delay=<s or a duration> sets the refresh interval, and watch=<true|false> turns refreshing on or off. To select counters, pass a regular expression in type= identity= session= stream= or channel=',
    },
  ],
  settings: aeronStatSettings,
  options: { updateMs: '-u, --update <ms>', watch: '-w, --watch <boolean>', explain: '--explain' },
  inapplicableOptions: ({ explain }) => ['with --explain', ...(explain ? ['--update', '--watch'] : [])],
  run: (context, settings, args) => {
    const options = mergeStatOptions(settings, args);
    if (settings.explain) {
      return runExplain(context);
    }
    return isInteractiveTerminal(context) && options.watch && !context.json
      ? runLive(context, options)
      : aeronStat(context, options);
  },
});

async function* runExplain(context: ToolContext): AsyncGenerator<string> {
  if (yield* explainStat(context)) {
    throw new ProgramExit(EXIT_FAILURE);
  }
}

/** The live screen needs a terminal with a nonzero size. The size can be 0 in containers and terminal recorders. */
function isInteractiveTerminal({ platform }: ToolContext): boolean {
  const { isTTY, columns, rows } = process.stdout;
  return isTTY && columns > 0 && rows > 0 && platform.host.environment['TERM'] !== 'dumb';
}

/** Merges the positional arguments with the options. The arguments take precedence. */
function mergeStatOptions(settings: SettingsConfig<typeof aeronStatSettings>, args: readonly string[]): StatOptions {
  const { filter, watch, updateIntervalMs } = parseStatArguments(args);
  const { updateMs, watch: watchOption } = settings;
  return {
    filter,
    watch: watch ?? (watchOption === undefined || parseWatch(watchOption)),
    updateIntervalMs: updateIntervalMs ?? updateMs,
  };
}

/** Shows the live screen, loading the terminal library on demand. */
async function runLive(context: ToolContext, options: StatOptions): Promise<undefined> {
  const { createLogUpdate } = await import('log-update');
  const quitAbort = new AbortController();
  const signal = AbortSignal.any([context.signal, quitAbort.signal]);
  const openTerminal = () =>
    new NodeStatTerminal(createLogUpdate, context.platform.host.environment, () => quitAbort.abort());
  await liveStat({ ...context, signal }, options, openTerminal);
}

// The terminal for the live screen of aeron-stat. The library log-update repaints in place, and hides and restores the
// cursor. If standard input is a terminal, key presses scroll or quit the screen.

const DEFAULT_ROWS = 24;
const DEFAULT_COLUMNS = 80;

const FORMATS: Readonly<Record<LineStyle, Parameters<typeof styleText>[0]>> = {
  plain: 'reset',
  title: 'bold',
  faint: 'dim',
  changed: 'cyan',
  alarm: ['bold', 'red'],
};

const SCROLL_KEYS: Readonly<Record<string, ScrollKey>> = {
  up: 'up',
  k: 'up',
  down: 'down',
  j: 'down',
  pageup: 'pageup',
  pagedown: 'pagedown',
  space: 'pagedown',
  home: 'home',
  end: 'end',
};

interface Key {
  readonly name?: string;
  readonly ctrl?: boolean;
}

class NodeStatTerminal implements StatTerminal {
  readonly #output = process.stdout;
  readonly #input = process.stdin;
  readonly #repaint: ReturnType<typeof createLogUpdate>;
  readonly #quit: () => void;
  readonly #hasColours: boolean;
  #listener: (key: ScrollKey | undefined) => void = () => undefined;

  /** @param quit called when the user presses q, Ctrl-C or Ctrl-D. */
  constructor(
    create: typeof createLogUpdate,
    environment: Readonly<Record<string, string | undefined>>,
    quit: () => void,
  ) {
    this.#repaint = create(this.#output);
    this.#quit = quit;
    this.#hasColours = (environment['NO_COLOR'] ?? '') === '' && this.#output.hasColors();
    this.#output.on('resize', this.#onResize);
    if (this.#input.isTTY) {
      emitKeypressEvents(this.#input);
      this.#input.setRawMode(true);
      this.#input.on('keypress', this.#onKey);
      this.#input.resume();
    }
  }

  /** The number of usable rows. The terminal's last line stays empty for the cursor. */
  get rows(): number {
    return (this.#output.rows || DEFAULT_ROWS) - 1;
  }

  get columns(): number {
    return this.#output.columns || DEFAULT_COLUMNS;
  }

  draw(lines: readonly ScreenLine[]): void {
    this.#repaint(lines.map((line) => this.#applyStyle(line)).join('\n'));
  }

  onChange(listener: (key: ScrollKey | undefined) => void): void {
    this.#listener = listener;
  }

  close(): void {
    this.#listener = () => undefined;
    this.#output.off('resize', this.#onResize);
    if (this.#input.isTTY) {
      this.#input.off('keypress', this.#onKey);
      this.#input.setRawMode(false);
      this.#input.pause();
    }
    this.#repaint.done();
  }

  #applyStyle({ text, style }: ScreenLine): string {
    return style === 'plain' || !this.#hasColours ? text : styleText(FORMATS[style], text);
  }

  readonly #onResize = (): void => this.#listener(undefined);

  /** In raw mode, Ctrl-C arrives as a key press, not as SIGINT. */
  readonly #onKey = (_text: string | undefined, { name = '', ctrl = false }: Key): void => {
    if (name === 'q' || (ctrl && (name === 'c' || name === 'd'))) {
      this.#quit();
    } else if (Object.hasOwn(SCROLL_KEYS, name)) {
      this.#listener(SCROLL_KEYS[name]);
    }
  };
}

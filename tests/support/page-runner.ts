// SPDX-License-Identifier: Apache-2.0
/**
 * Follows a page as a reader would: writes its files, runs its programs and commands, keeps the terminals running, and
 * compares the output.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ts from 'typescript';
import { type Ended, Subprocess } from './child.ts';
import type { Block } from './markdown.ts';
import { until } from './until.ts';

const STOP_LIMIT_MS = 20_000;

export interface PageRunnerOptions {
  readonly environment?: NodeJS.ProcessEnv;
  /** Additional environment variables for commands. Programs that no command starts do not get them. */
  readonly shellVariables?: NodeJS.ProcessEnv;
  /** Timeout of a block. */
  readonly limitMs?: number;
}

export class PageRunner {
  readonly #directory: string;
  readonly #environment: NodeJS.ProcessEnv;
  readonly #shellVariables: NodeJS.ProcessEnv;
  readonly #limitMs: number;
  /** By name, or by the line of the block if the terminal has no name. */
  readonly #terminals = new Map<string | number, Subprocess>();
  #output = '';
  /** The terminal that the previous block has started. */
  #newTerminal: Subprocess | undefined;

  /** @param directory working directory of the reader. Created if it is missing. */
  constructor(directory: string, options: PageRunnerOptions = {}) {
    this.#directory = directory;
    this.#environment = options.environment ?? process.env;
    this.#shellVariables = options.shellVariables ?? {};
    this.#limitMs = options.limitMs ?? 60_000;
    mkdirSync(directory, { recursive: true });
  }

  /** All output so far. */
  get output(): string {
    return this.#output;
  }

  /** @throws Error with all output if the block does not do what the page says. */
  async run(block: Block): Promise<void> {
    const { language, mode, fileName, text } = block;
    const newTerminal = this.#newTerminal;
    this.#newTerminal = undefined;
    switch (language) {
      case 'ts':
        return fileName === undefined
          ? this.#runProgram(`line-${block.line}.mjs`, javaScriptOf(text))
          : this.#write(fileName, text);
      case 'js':
        if (fileName === undefined) {
          return this.#runProgram(`line-${block.line}.mjs`, text);
        }
        this.#write(fileName, text);
        return check(await this.#end(this.#spawn(process.execPath, ['--check', fileName])));
      case 'html':
      case 'jsonc':
      case 'python':
      case 'xml':
        return this.#write(fileName ?? `line-${block.line}.${language}`, text);
      case 'sh': {
        const terminal = block.terminal ?? block.line;
        await this.#interrupt(terminal);
        const running = this.#spawn('bash', ['-euo', 'pipefail', '-c', text], this.#shellVariables);
        if (mode === 'terminal') {
          this.#terminals.set(terminal, running);
          this.#newTerminal = running;
          return;
        }
        return check(await this.#end(running));
      }
      case 'text':
        return mode === 'output' ? this.#expectOutput(text, newTerminal) : undefined;
      default:
        return undefined;
    }
  }

  /** Presses Ctrl-C in each terminal, the last one first. @throws Error if a program does not exit. */
  async close(): Promise<void> {
    for (const terminal of [...this.#terminals.keys()].reverse()) {
      await this.#interrupt(terminal);
    }
  }

  async #interrupt(terminal: string | number): Promise<void> {
    const running = this.#terminals.get(terminal);
    if (running !== undefined) {
      this.#terminals.delete(terminal);
      signal(running, 'SIGINT');
      await this.#end(running, STOP_LIMIT_MS);
    }
  }

  #write(name: string, text: string): void {
    const path = join(this.#directory, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }

  async #runProgram(name: string, program: string): Promise<void> {
    this.#write(name, program);
    const ended = await this.#end(this.#spawn(process.execPath, [name]));
    check(ended);
    if (ended.stderr !== '' || ended.stdout === '') {
      throw new Error(`a program prints something, and nothing on standard error: ${describe(ended)}`);
    }
  }

  /** @param terminal must print the text itself, because an earlier server may have printed the same. */
  async #expectOutput(text: string, terminal: Subprocess | undefined): Promise<void> {
    const patterns = text
      .split('\n')
      .filter((line) => line.trim() !== '')
      .map((line) => new RegExp(line.split('…').map(escaped).join('.*')));
    const missing = () => patterns.filter((pattern) => !pattern.test((terminal ?? this).output)).map(String);
    await until(
      () => missing().length === 0,
      () => `output ${missing().join(', ')}; there was:\n${this.#output}`,
      this.#limitMs,
    );
  }

  /** In its own process group, as in a terminal. */
  #spawn(command: string, args: readonly string[], variables: NodeJS.ProcessEnv = {}): Subprocess {
    const child = new Subprocess(command, args, {
      cwd: this.#directory,
      env: { ...this.#environment, ...variables },
      stdin: 'ignore',
      detached: true,
    });
    for (const name of ['stdout', 'stderr'] as const) {
      child.process[name]?.on('data', (chunk) => {
        this.#output += chunk;
      });
    }
    return child;
  }

  async #end(running: Subprocess, limitMs = this.#limitMs): Promise<Ended> {
    const timer = setTimeout(() => signal(running, 'SIGKILL'), limitMs);
    const ended = await running.ended;
    clearTimeout(timer);
    if (ended.signal === 'SIGKILL') {
      throw new Error(`no end within ${limitMs} ms: ${describe(ended)}`);
    }
    return ended;
  }
}

function javaScriptOf(program: string): string {
  const compilerOptions = { target: ts.ScriptTarget.ESNext, module: ts.ModuleKind.ESNext };
  return ts.transpileModule(program, { compilerOptions }).outputText;
}

function signal(running: Subprocess, name: NodeJS.Signals): void {
  if (!running.hasExited) {
    running.signalGroup(name);
  }
}

function check(ended: Ended): void {
  if (ended.code !== 0) {
    throw new Error(describe(ended));
  }
}

function describe({ code, signal, stdout, stderr }: Ended): string {
  return `status=${code ?? signal}\n${stdout}\n${stderr}`;
}

function escaped(text: string): string {
  return text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&');
}

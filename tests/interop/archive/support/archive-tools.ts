// SPDX-License-Identifier: Apache-2.0
/** Runs archive-tool as it ships and the Java ArchiveTool. */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { Subprocess } from '../../../support/child.ts';
import { peerArguments } from '../../support/java-jar.ts';
import { ARCHIVE_VERSION, sharedHost } from './java-host.ts';

export interface ToolResult {
  readonly status: number | null;
  readonly lines: readonly string[];
}

/** Runs a command on an archive directory. Every prompt is confirmed. */
export type ArchiveTool = (directory: string, command: string) => Promise<ToolResult>;

export const nodeTool: ArchiveTool = (directory, command) => {
  const { resolve } = createRequire(import.meta.url);
  const script = join(dirname(resolve('@aeron/archive/package.json')), 'dist', 'bin', 'archive-tool.js');
  return run(process.execPath, [script, directory, ...command.split(' ')]);
};

/** For commands that succeed. */
export const javaTool: ArchiveTool = async (directory, command) => {
  const peer = await (await sharedHost()).connect();
  try {
    const [printed = ''] = await peer.call('archive-tool', directory, ...command.split(' '));
    return { status: 0, lines: Buffer.from(printed, 'hex').toString().split('\n') };
  } finally {
    await peer.stop();
  }
};

/** The same in a separate process, which exits if a command fails. */
export const javaToolAlone: ArchiveTool = (directory, command) => {
  const options = peerArguments(ARCHIVE_VERSION).slice(0, -1);
  return run('java', [...options, 'io.aeron.archive.ArchiveTool', directory, ...command.split(' ')]);
};

async function run(program: string, args: readonly string[]): Promise<ToolResult> {
  const { code, stdout } = await new Subprocess(program, args, { input: 'yes\n'.repeat(200), stderr: 'inherit' }).ended;
  return { status: code, lines: stdout.split('\n') };
}

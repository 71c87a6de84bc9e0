// SPDX-License-Identifier: Apache-2.0
import { fileURLToPath } from 'node:url';
import { Child, type ChildOptions } from '../../support/child.ts';

const PROGRAM = fileURLToPath(new URL('../../../packages/cluster/dist/bin/cluster-tool.js', import.meta.url));

/**
 * Runs the command cluster-tool, with timeouts that suit a busy machine.
 *
 * @returns the exit code, a space, and the output.
 */
export async function clusterTool(args: readonly string[], options?: ChildOptions): Promise<string> {
  const settings = [
    '-Daeron.cluster.tool.timeout=60s',
    '-Daeron.archive.segment.file.length=1m',
    '-Daeron.archive.low.storage.space.threshold=1m',
  ];
  const { code, stdout, stderr } = await new Child(PROGRAM, [...args, ...settings], options).ended;
  return `${code} ${stdout}${stderr}`.trim();
}

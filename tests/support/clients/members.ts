// SPDX-License-Identifier: Apache-2.0
/** Members of the suite's service, each in a process. */
import { symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ServeOptions } from '@aeron/typed';
import { ClusterNodes } from '../cluster-nodes.ts';
import { writeLocalToken } from '../gateway-http.ts';
import { bundleSuitePrograms } from './bundles.ts';

/** Plans the nodes, and writes their program into their directory. */
export async function planSuiteMembers(count: number): Promise<ClusterNodes> {
  const nodes = await ClusterNodes.plan({ count, parentDirectory: tmpdir() });
  bundleSuitePrograms(nodes.rootDirectory);
  writeLocalToken(nodes.rootDirectory);
  // The program finds the packages through this link.
  symlinkSync(join(__dirname, '../../../node_modules'), join(nodes.rootDirectory, 'node_modules'), 'junction');
  return nodes;
}

/** The file with `LOCAL_TOKEN`, which the members' gateways share. */
export const tokenFileOf = (nodes: ClusterNodes): string => join(nodes.rootDirectory, 'gateway.token');

/** @returns the URL of the member's gateway. */
export function startSuiteMember(nodes: ClusterNodes, id: number, options: Partial<ServeOptions>): Promise<string> {
  const child = nodes.serve(id, join(nodes.rootDirectory, 'suite-member.mjs'), options);
  return nodes.until(() => /^url=(.+)\n/m.exec(child.stdout)?.[1], `the gateway of member ${id}`);
}

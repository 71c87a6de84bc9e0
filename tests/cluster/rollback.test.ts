// SPDX-License-Identifier: Apache-2.0
/** Three real members are upgraded and rolled back under load, with two builds that never change. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { LONG_LEADER_TIMEOUTS, useTimeouts } from '../support/timeouts.ts';
import { clusterTool } from './support/cluster-tool.ts';
import { LedgerClient } from './support/ledger-client.ts';

useTimeouts(LONG_LEADER_TIMEOUTS);

const VERSION = 'aeron.cluster.app.version';
const LEDGER = pathToFileURL(join(__dirname, '../system/programs/ledger-service.mjs'));
const BUILDS = {
  '1.0.0': `export { createService } from '${LEDGER}';`,
  '1.0.1': `import * as previous from '${LEDGER}';
export const createService = () => ({ ...previous.createService(), minReaderVersion: '1.0.0' });`,
};

const folder = mkdtempSync(join(tmpdir(), 'aeron-rollback-'));
afterAll(() => rmSync(folder, { recursive: true }));

it('a rollback redeploys the previous build, after the new one has taken snapshots', async () => {
  const service = join(folder, 'service.mjs');
  writeFileSync(service, BUILDS['1.0.0']);
  await using nodes = await ClusterNodes.start({ service, properties: { [VERSION]: '1.0.0' } });
  await using ledger = await LedgerClient.start(nodes);
  const tool = async (...args: string[]) =>
    clusterTool([nodes.directory(await nodes.untilLeader(), 'cluster'), ...args]);
  const versions = ['1.0.0', '1.0.0', '1.0.0'];
  let output = '';
  await ledger.untilAnswered();
  for (const version of ['1.0.1', '1.0.0'] as const) {
    writeFileSync(service, BUILDS[version]);
    for (const id of nodes.memberIds) {
      const { code, stdout, stderr } = (await nodes.stop(id)) ?? {};
      expect(code).toBe(0);
      output += `${stdout}${stderr}`;
      await nodes.runProgram(id, { [VERSION]: version });
      versions[id] = version;
      await nodes.until(async () => {
        const { members }: { members: { appVersion: string; isInStep: boolean }[] } = JSON.parse(
          (await tool('members', '--json')).slice(2),
        );
        return members.every(({ appVersion, isInStep }, index) => isInStep && appVersion === versions[index]);
      }, `cluster-tool members shows ${versions}`);
      await ledger.untilAnswered();
    }
    expect(await tool('snapshot')).toMatch(/^0 /);
    await nodes.until(
      () => nodes.memberIds.every((id) => nodes.node(id).output.includes('[SNAPSHOT_TAKEN]')),
      'snapshots',
    );
  }
  await ledger.stop();
  expect(await ledger.checkMembers()).toBeGreaterThanOrEqual(ledger.answerCount);
  output += nodes.memberIds.map((id) => nodes.node(id).output).join('');
  // A busy machine can pause any process.
  expect(output.match(/.* (WARN|ERROR|FATAL) (?!.*\[LONG_PAUSE\]).*/g)).toBeNull();
}, 300_000);

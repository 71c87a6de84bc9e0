// SPDX-License-Identifier: Apache-2.0
/** The thin client in Chromium: the suite of all clients, and the live page of the fleet. */
import { join } from 'node:path';
import { Child } from '../support/child.ts';
import { bundleForBrowsers } from '../support/clients/bundles.ts';
import { planSuiteMembers, startSuiteMember, tokenFileOf } from '../support/clients/members.ts';
import { SUITE } from '../support/clients/suite.ts';
import type { runSuite } from '../support/clients/suite-client.ts';
import type { ClusterNodes } from '../support/cluster-nodes.ts';
import { LOCAL_TOKEN } from '../support/gateway-http.ts';
import { freePort } from '../support/ports.ts';
import { LONG_LEADER_TIMEOUTS, useTimeouts } from '../support/timeouts.ts';
import { until } from '../support/until.ts';
import { Viewer } from './support/viewer.ts';

const FLEET = join(__dirname, '../../samples/dist/fleet.js');

useTimeouts(LONG_LEADER_TIMEOUTS);

const programs: Child[] = [];
let nodes: ClusterNodes;
let site: string;
let url: string;
let viewer: Viewer;

const startMember = () =>
  startSuiteMember(nodes, 0, {
    gateway: { address: nodes.addresses[0] as string, tokenFile: tokenFileOf(nodes), origins: [`http://${site}`] },
  });

function fleet(...words: string[]): Child {
  const child = new Child(FLEET, [
    ...words,
    '--url',
    url,
    '--token-file',
    tokenFileOf(nodes),
    '--database',
    join(nodes.rootDirectory, 'fleet.db'),
  ]);
  programs.push(child);
  return child;
}

beforeAll(async () => {
  [nodes, site] = [await planSuiteMembers(1), `127.0.0.1:${await freePort()}`];
  [url, viewer] = await Promise.all([startMember(), Viewer.launch()]);
  const server = fleet('site', '--http', site);
  await until(
    () => server.stdout.includes(site),
    () => `the site: ${server.stderr}`,
  );
  await viewer.page.goto(`http://${site}/#${LOCAL_TOKEN}`);
});

afterAll(async () => {
  await Promise.all([viewer?.close(), ...programs.map((child) => child.kill())]);
  await nodes.close();
});

it('passes the suite, as an ordinary bundle of the built package', async () => {
  const body = bundleForBrowsers('./suite-client.ts');
  await viewer.page.route('**/suite.js', (route) => route.fulfill({ body, contentType: 'text/javascript' }));
  const passed = await viewer.page.evaluate<ReturnType<typeof runSuite>>(
    `import('/suite.js').then((suite) => suite.runSuite('${url}', '${LOCAL_TOKEN}'))`,
  );
  expect(passed).toEqual(Object.keys(SUITE));
});

it("the fleet's page shows each trip once, and shows an outage while it lasts @weekly", async () => {
  fleet('journal');
  fleet('vehicle', '--trips', '2', '--pause', '0');
  await viewer.sees(/journal 0 .* taxi-1\/1 2 account-1/);
  await nodes.kill(0);
  await viewer.sees(/There is no connection/);
  await viewer.screenshot('fleet-outage');
  await startMember();
  fleet('vehicle', '--trips', '3', '--pause', '0');
  await viewer.sees(/^Fleet Consumers .* account taxi-1\/2 3 account-2 taxi-1\/1 2 account-1 taxi-1\/0 1 account-0 ?$/);
  expect(viewer.complaints).toEqual([]);
});

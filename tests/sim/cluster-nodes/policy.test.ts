// SPDX-License-Identifier: Apache-2.0
/** Members agree on the settings and declarations that decide what a client may do. */
import { type Authenticator, SimpleAuthenticator } from '@aeron/client/low-level';
import { type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { defineService } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { createCounter, hasReported } from './counter-service.ts';

const AUTHORISATION = 'aeron.cluster.authorisation.service.supplier';
const MAX_SESSIONS = 'aeron.cluster.max.sessions';
type Node = SimulatedNode<ReturnType<typeof createCounter>>;

const options = { service: createCounter, stepMs: 20, allowsNodeFailures: true };
const properties = { [AUTHORISATION]: 'ALLOW_ALL' };
const authenticator = (): Authenticator =>
  new SimpleAuthenticator([{ encodedPrincipal: Buffer.from('ann'), encodedCredentials: Buffer.from('password') }]);

it('a new member with other settings is not added, and learns all differences', () =>
  simulate(
    { ...options, nodes: 1, properties, module: (id) => (id === 0 ? { authenticator: authenticator() } : {}) },
    async (cluster) => {
      const standby = cluster.addNode({ standby: true });
      Object.assign(standby.properties, { [MAX_SESSIONS]: '7', [AUTHORISATION]: 'DENY_ALL' });
      standby.start();
      await cluster.until(() => standby.failure !== undefined);
      expect(standby.failure?.message).toMatch(
        /a different authenticator .*found=none own=custom.*authorisation service .*found=DENY_ALL own=ALLOW_ALL.*session limit .*found=7 own=1200/,
      );
    },
  ));

it('a setting changes by one restart after the other, with a warning, but a member with an empty disk must have it', () =>
  simulate(options, async (cluster) => {
    const [first, second, third] = cluster.nodes as [Node, Node, Node];
    for (const node of [first, second]) {
      await node.stop();
      node.properties[MAX_SESSIONS] = '2000';
      await cluster.recover();
    }
    expect(
      hasReported(third, 'would respond to clients differently than this member: it has a different session limit'),
    ).toBe(true);
    third.kill();
    third.wipeDisk();
    third.start();
    await cluster.until(() => hasReported(first, 'was rejected: it has a different session limit'));
    await cluster.throughout(5000, () => expect(third.isReady).toBe(false));
    third.kill();
    third.properties[MAX_SESSIONS] = '2000';
    await cluster.recover();
  }));

it('a member does not lose its authenticator by accident', () => {
  let hasAuthenticator = true;
  const module = () => (hasAuthenticator ? { authenticator: authenticator() } : {});
  return simulate({ ...options, nodes: 1, module }, async (cluster) => {
    const node = await cluster.awaitLeader();
    hasAuthenticator = false;
    node.losePower();
    node.start();
    await cluster.until(() => node.failure !== undefined);
    const [, path = ''] = /had an authenticator at its last start.*path=(\S+)/.exec(node.failure?.message ?? '') ?? [];
    node.disk.delete(path);
    await cluster.recover();
  });
});

it('a member whose code lacks a permission terminates, and names it', () => {
  const open = defineService({ version: 1 }).query('secret', v.void(), () => 1);
  const service = open.allow('secret', () => false);
  return simulateService({ service, stepMs: 20, allowsNodeFailures: true }, async ({ cluster, connect, deploy }) => {
    await connect();
    const node = cluster.nodes.find((each) => each !== cluster.leader) as SimulatedNode;
    deploy(node, open);
    await cluster.until(() => node.failure !== undefined);
    expect(node.failure?.message).toContain('the permissions (none) of this service version changed');
  });
});

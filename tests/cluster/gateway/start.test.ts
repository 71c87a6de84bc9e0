// SPDX-License-Identifier: Apache-2.0
/** When the gateway of a real member opens its session. See docs/internals/typed-services.md#the-gateway. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Aeron } from '@aeron/client';
import { serve } from '@aeron/typed';
import { http } from '../../support/gateway-http.ts';
import { freeAddress } from '../../support/ports.ts';
import { LONG_LEADER_TIMEOUTS, useTimeouts } from '../../support/timeouts.ts';
import { until } from '../../support/until.ts';
import { shop } from './shop.ts';

useTimeouts(LONG_LEADER_TIMEOUTS);

const root = mkdtempSync(join(tmpdir(), 'aeron-gateway-start-'));

afterAll(() => rmSync(root, { recursive: true }));

async function startMember(name: string, gateway: true | string) {
  const aeronDirectoryName = join(root, `${name}-driver`);
  const properties = { 'aeron.dir': aeronDirectoryName };
  const member = await serve(shop, { self: await freeAddress(), directory: join(root, name), gateway, properties });
  const aeron = await Aeron.connect({ aeronDirectoryName });
  return {
    member,
    hasGatewaySession(): boolean {
      const labels: string[] = [];
      aeron.countersReader.forEach((_value, _id, label) => void labels.push(label));
      return labels.some((label) => /^cluster-session:.*gateway-0/.test(label));
    },
    [Symbol.asyncDispose]: () => aeron.close().then(member.close),
  };
}

it('a gateway with an address opens its session at the start, and the default one at its first request', async () => {
  // The default gateway starts first. If it connected at its start, it would have its session before the other one.
  await using byDefault = await startMember('default', true);
  await using withAddress = await startMember('address', 'localhost:0');
  await until(withAddress.hasGatewaySession, 'the session of the gateway with an address');
  expect(byDefault.hasGatewaySession()).toBe(false);
  await http(`${byDefault.member.gatewayUrl}/ready`);
  await until(byDefault.hasGatewaySession, 'the session of the default gateway');
});

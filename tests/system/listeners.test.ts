// SPDX-License-Identifier: Apache-2.0
/** Everything that listens at a name chooses the same address of that name, whatever order the resolver has. */
import { execFileSync } from 'node:child_process';
import dns from 'node:dns';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { connect } from 'node:net';
import { join } from 'node:path';
import { nodePlatform, resolveHost } from '@aeron/core/internal';
import { NO_RULES } from '@aeron/service-protocol/internal';
import { serveHealth } from '../../packages/driver/src/health/health-server.ts';
import { DefaultNameResolver } from '../../packages/driver/src/naming/name-resolvers.ts';
import { resolveGatewayConfig } from '../../packages/typed/src/gateway/config/gateway-config.ts';
import { listen } from '../../packages/typed/src/gateway/listener/listen.ts';
import { KEYLESS_MEMBER } from '../support/gateway-http.ts';
import { until } from '../support/until.ts';

const root = join(__dirname, '..', '..');
/** A call that opens a TCP port. */
const LISTENING = /(?:server\.listen|inspector\.open)\(.*/gi;

function resolveTo(...addresses: string[]): void {
  const all = addresses.map((address) => ({ address, family: address.includes(':') ? 6 : 4 }));
  const real = dns.lookup;
  const lookup = (host: string, ...rest: unknown[]): void => {
    const done = rest.at(-1) as (...result: unknown[]) => void;
    if (host !== 'localhost') {
      Reflect.apply(real, dns, [host, ...rest]);
    } else if ((rest[0] as dns.LookupOptions).all) {
      setImmediate(done, null, all);
    } else {
      setImmediate(done, null, all[0]?.address, all[0]?.family);
    }
  };
  jest.spyOn(dns, 'lookup').mockImplementation(lookup as never);
  syncBuiltinESMExports();
}

async function expectToAccept(port: number): Promise<void> {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  socket.destroy();
}

afterEach(() => {
  jest.restoreAllMocks();
  syncBuiltinESMExports();
});

it('lets no TCP listener leave a name to Node', () => {
  const files = execFileSync('find', ['packages', '-path', 'packages/*/src/*.ts', '!', '-name', '*.test.ts'], {
    cwd: root,
    encoding: 'utf8',
  });
  const calls = files
    .trim()
    .split('\n')
    .map((file) => ({ file, text: readFileSync(join(root, file), 'utf8') }))
    .filter(({ text }) => /create(Secure)?Server\b|inspector\.open/.test(text))
    .map(({ file, text }) => [file, text.match(LISTENING)?.every((call) => /resolveHost|'127\.0\.0\.1'/.test(call))]);
  expect(Object.fromEntries(calls)).toEqual({
    'packages/cluster/src/launcher/service-inspector.ts': true,
    'packages/driver/src/health/health-server.ts': true,
    'packages/typed/src/gateway/listener/listen.ts': true,
    'packages/view/src/http/aeron-view.ts': true,
  });
});

describe('where localhost is ::1 first, and 127.0.0.1 too', () => {
  beforeEach(() => resolveTo('::1', '127.0.0.1'));

  it('the health port accepts 127.0.0.1', async () => {
    const source = { read: () => ({ isHealthy: true, isReady: true }), metrics: async () => '' };
    const { port, close } = await serveHealth('localhost:0', source);
    await expectToAccept(port).finally(close);
  });

  it('the gateway accepts 127.0.0.1', async () => {
    const plan = resolveGatewayConfig({ address: 'localhost:0' }, { ...KEYLESS_MEMBER, rules: NO_RULES });
    const { url, close } = await listen(plan, {} as never, () => undefined);
    await expectToAccept(Number(new URL(url).port)).finally(close);
  });

  it('a UDP endpoint is 127.0.0.1', async () => {
    const resolution = new DefaultNameResolver(nodePlatform()).resolve('localhost');
    await until(() => resolution.poll() !== 'pending', 'the look-up');
    expect(resolution.poll()).toEqual({ family: 'IPv4', address: '127.0.0.1' });
  });
});

it('takes IPv6 where a name has nothing else', async () => {
  resolveTo('::1');
  expect([await resolveHost('localhost'), await resolveHost('[::1]')]).toEqual(['::1', '::1']);
});

it('rejects a localhost that other machines could reach', async () => {
  resolveTo('10.0.0.7');
  await expect(resolveHost('localhost')).rejects.toThrow('host=localhost address=10.0.0.7');
});

// SPDX-License-Identifier: Apache-2.0
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { type AeronOptions, resolveClientOptions } from './client-options.ts';

function resolve(options: AeronOptions = {}, environment: Record<string, string> = {}) {
  const platform = new SimulatedWorld(1).platform('host', { environment, userName: 'sim' });
  return resolveClientOptions({ platform, ...options });
}

describe('client options', () => {
  it('have the defaults of Java Aeron', () => {
    const config = resolve();
    expect(config.aeronDirectory).toBe('/dev/shm/aeron-sim');
    expect(config.settings).toMatchObject({
      driverTimeoutMs: 10_000,
      clientName: '',
      idleSleepDurationNs: 16e6,
      keepAliveIntervalNs: 500e6,
      resourceLingerDurationNs: 3e9,
      closeLingerDurationNs: 0,
      preTouchMappedMemory: false,
    });
    expect(config.idleStrategy.idle(0)).toBe(16e6);
    expect(Object.isFrozen(config)).toBe(true);
  });

  it.each([
    ['prices.mjs', undefined, 'prices.mjs'],
    ['prices.mjs', 'mine', 'mine'],
    [`\u00e9${'x'.repeat(200)}`, undefined, `?${'x'.repeat(99)}`],
  ])('name the client after the entry script %s, unless it has a name: %s', (entryScriptName, clientName, expected) => {
    const platform = new SimulatedWorld(1).platform('host');
    Object.assign(platform.host, { entryScriptName });
    expect(resolveClientOptions({ platform, clientName }).settings.clientName).toBe(expected);
  });

  it('come from options, then the environment, then properties', () => {
    const environment = { AERON_DIR: '/env', AERON_DRIVER_TIMEOUT: '222', AERON_CLIENT_NAME: 'env' };
    const properties = { 'aeron.dir': '/props', 'aeron.client.resource.linger.duration': '7s' };
    const config = resolve({ clientName: 'option', properties }, environment);
    expect(config.aeronDirectory).toBe('/env');
    expect(config.settings).toMatchObject({
      clientName: 'option',
      driverTimeoutMs: 222,
      resourceLingerDurationNs: 7e9,
    });
  });

  it('are all validated, and the error names every invalid one', () => {
    const options = { clientName: 'x'.repeat(101), idleSleepDurationNs: '2s' };
    expect(() => resolve(options, { AERON_DRIVER_TIMEOUT: 'soon' })).toThrow(
      /driver\.timeout=soon[\s\S]*clientName=x+[\s\S]*idleSleepDurationNs=2s/,
    );
  });

  it('are rejected when they are unknown', () => {
    expect(() => resolve({ clientNmae: 'typo' } as AeronOptions)).toThrow(
      'clientNmae=a string. Did you mean clientName?',
    );
  });

  it('accept a driver invoker only in invoker mode', () => {
    const driverAgentInvoker = { invoke: () => 0 };
    expect(() => resolve({ driverAgentInvoker })).toThrow('useConductorAgentInvoker=true');
    expect(resolve({ driverAgentInvoker, useConductorAgentInvoker: true }).dependencies).toMatchObject({
      driverAgentInvoker,
    });
  });
});

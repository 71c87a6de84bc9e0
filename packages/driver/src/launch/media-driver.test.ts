// SPDX-License-Identifier: Apache-2.0
import { existsSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  CommandId,
  CounterMessageFlyweight,
  cncFilePath,
  formatVersion,
  mapCncFile,
  RemoveCounterFlyweight,
  requestDriverTermination,
} from '@aeron/codecs/internal';
import {
  AtomicBuffer,
  CountersReader,
  distinctErrors,
  isAeronError,
  ManyToOneRingBuffer,
  nodePlatform,
} from '@aeron/core/internal';
import { type SimulatedPlatform, SimulatedWorld, testLogger, warningLogger } from '@aeron/core/internal-testing';
import { describeUnless, NOT_POSIX } from '../../../../tests/support/skips.ts';
import { MediaDriver } from './media-driver.ts';
import type { MediaDriverOptions } from './media-driver-options.ts';

function newWorld() {
  const world = new SimulatedWorld(23);
  return { world, platform: world.platform('host') };
}

function launch(platform: SimulatedPlatform, options: MediaDriverOptions = {}) {
  return MediaDriver.launch({ platform, threadingMode: 'INVOKER', ...options });
}

async function failureOf(work: Promise<unknown>): Promise<string> {
  try {
    await work;
  } catch (error) {
    return isAeronError(error) ? `${error.code} ${error.message}` : String(error);
  }
  return 'nothing was thrown';
}

describe('a driver in INVOKER mode', () => {
  it('serves clients as soon as it is launched', async () => {
    const { platform } = newWorld();
    const driver = await launch(platform);
    const cnc = mapCncFile(platform, cncFilePath(driver.aeronDirectoryName));
    const counters = new CountersReader(cnc.countersMetadata, cnc.countersValues);
    expect(counters.getCounterLabel(26)).toBe('Conductor max cycle time doing its work in ns: INVOKER');
    expect(counters.getCounterValue(35)).toBe(48_238_592 + 1024 * 1024);
    expect(platform.files.list(driver.aeronDirectoryName)).toEqual([
      'cnc.dat',
      'driver.lock',
      'images',
      'loss-report.dat',
      'publications',
      'wake',
    ]);
  });

  it('starts with a warning if a NAK delay is too short or a bootstrap neighbor is malformed', async () => {
    const { platform } = newWorld();
    const notices: string[] = [];
    const driver = await launch(platform, {
      properties: { 'aeron.nak.unicast.delay': '0ns' },
      resolverName: 'a',
      resolverInterface: '127.0.0.1:8050',
      resolverBootstrapNeighbor: ['just-a-name', '127.0.0.1:8051'],
      logger: warningLogger((text) => notices.push(text)),
    });
    expect(notices).toEqual([
      'aeron.nak.unicast.delay=0ns is less than 1us: using 1us [SETTING_NOT_APPLIED]',
      'skipped aeron.driver.resolver.bootstrap.neighbor=just-a-name: must have the format host:port [SETTING_NOT_APPLIED]',
    ]);
    expect(driver.config).toMatchObject({ nakUnicastDelayNs: 1000, resolverBootstrapNeighbor: ['127.0.0.1:8051'] });
    await driver.close();
  });

  it('reports what to install if a setting selects events and no agent is loaded', async () => {
    const notices: string[] = [];
    const environment = { AERON_EVENT_LOG: 'admin' };
    const driver = await launch(newWorld().platform, {
      environment,
      logger: warningLogger((text) => notices.push(text)),
    });
    expect(notices).toEqual([expect.stringMatching(/aeron.event.log=admin has no effect.*install @aeron\/agent/)]);
    await driver.close();
  });

  it('reports a setting of Aeron that it ignores, unless it has its default', async () => {
    const notices: string[] = [];
    const driver = await launch(newWorld().platform, {
      properties: {
        'aeron.unicast.flow.control.strategy': 'io.aeron.driver.UnicastFlowControl',
        'aeron.enable.experimental.features': 'true',
      },
      logger: warningLogger((text) => notices.push(text)),
    });
    expect(notices).toEqual([
      'aeron.enable.experimental.features=true has no effect here, because no feature depends on it [SETTING_NOT_APPLIED]',
    ]);
    await driver.close();
  });

  it('warns of a loss rate that has no effect without its debug endpoint', async () => {
    const notices: string[] = [];
    const driver = await launch(newWorld().platform, {
      debugReceiveDataLossRate: 0.1,
      debugSendDataLossRate: 0.1,
      sendChannelEndpointSupplier: 'debug',
      logger: warningLogger((text) => notices.push(text)),
    });
    expect(notices).toEqual([
      'aeron.debug.receive.data.loss.rate=0.1 has no effect: set aeron.ReceiveChannelEndpoint.supplier=debug [SETTING_NOT_APPLIED]',
    ]);
    await driver.close();
  });

  it('changes no directory if its settings are rejected', async () => {
    const { platform } = newWorld();
    const failure = await failureOf(launch(platform, { suppliersModule: '/no/such/module.cjs' }));
    expect(failure).toMatch(/^CONFIGURATION .*\/no\/such\/module.cjs/);
    expect(platform.files.list('/dev/shm')).toEqual([]);
  });

  it('shows a heartbeat at every tick', async () => {
    const { world, platform } = newWorld();
    const driver = await launch(platform);
    const ring = new ManyToOneRingBuffer(mapCncFile(platform, cncFilePath(driver.aeronDirectoryName)).toDriver);
    const startMs = ring.consumerHeartbeatTimeMs;
    for (let i = 0; i < 25; i++) {
      world.step(100e6);
      driver.invoker.invoke();
    }
    expect(ring.consumerHeartbeatTimeMs - startMs).toBeGreaterThanOrEqual(2000);
    expect(startMs).toBe(1_700_000_000_000);
  });

  it('can be cancelled during its launch, and leaves nothing behind', async () => {
    const { platform } = newWorld();
    await expect(launch(platform, { signal: AbortSignal.abort(new Error('too late')) })).rejects.toThrow('too late');
    expect(platform.files.list('/dev/shm')).toEqual([]);
    const abort = new AbortController();
    const launching = launch(platform, { signal: abort.signal, dirDeleteOnShutdown: true });
    abort.abort(new Error('never mind'));
    await expect(launching).rejects.toThrow('never mind');
    expect(platform.files.list('/dev/shm')).toEqual([]);
  });

  it('stops waiting for another driver that is starting when the signal aborts', async () => {
    const { world, platform } = newWorld();
    const file = cncFilePath('/dev/shm/aeron-sim');
    platform.files.createDirectories('/dev/shm/aeron-sim');
    platform.files.write(file, new Uint8Array(4096)); // without a version
    const abort = new AbortController();
    const launching = launch(platform, { signal: abort.signal }).catch((error: unknown) => error);
    await new Promise((resolve) => setImmediate(resolve));
    abort.abort(new Error('never mind'));
    world.step(2e6);
    expect(await launching).toEqual(new Error('never mind'));
    expect(platform.files.kind(file)).toBe('file');
  });

  it('shows in its heartbeat that it has stopped, and keeps its files', async () => {
    const { platform } = newWorld();
    const driver = await launch(platform);
    const cnc = mapCncFile(platform, cncFilePath(driver.aeronDirectoryName));
    await driver.close();
    await driver.closed;
    expect(new ManyToOneRingBuffer(cnc.toDriver).consumerHeartbeatTimeMs).toBe(-1);
    expect(platform.files.list(driver.aeronDirectoryName)).toContain('cnc.dat');
    await driver.close();
  });

  it('deletes its directory if dirDeleteOnShutdown is set', async () => {
    const { platform } = newWorld();
    const driver = await launch(platform, { dirDeleteOnShutdown: true });
    await driver[Symbol.asyncDispose]();
    expect(platform.files.kind(driver.aeronDirectoryName)).toBe('none');
  });

  it('is rejected while another driver is active, and can start after that has closed', async () => {
    const { world, platform } = newWorld();
    const first = await launch(platform);
    expect(await failureOf(launch(world.platform('host')))).toMatch(/^ACTIVE_DRIVER/);
    await first.close();
    const second = await launch(world.platform('host'));
    expect(second.aeronDirectoryName).toBe(first.aeronDirectoryName);
  });

  it('leaves nothing behind when the disk is full', async () => {
    const { world, platform } = newWorld();
    const volume = world.host('host').disk.volumeOf('/dev/shm');
    volume.capacity = 11_538_432 + 1000; // enough for the small CnC file, not for the loss report
    expect(await failureOf(launch(platform, { logger: testLogger() }))).toMatch(/^STORAGE_SPACE .*loss-report.dat/);
    volume.capacity = 2 ** 30;
    await expect(launch(platform)).resolves.toBeInstanceOf(MediaDriver);
  });

  it.each([
    ['deny', 0],
    ['allow', 1],
  ] as const)('with the termination validator %s honours %d requests', async (terminationValidator, expected) => {
    const { platform } = newWorld();
    let requests = 0;
    const driver = await launch(platform, { terminationValidator, onTerminationRequested: () => requests++ });
    expect(requestDriverTermination(platform, driver.aeronDirectoryName, Uint8Array.of(7))).toBe(true);
    driver.invoker.invoke();
    expect(requests).toBe(expected);
  });

  it('closes on an allowed termination request by default', async () => {
    const { platform } = newWorld();
    const tokens: number[][] = [];
    const driver = await launch(platform, {
      validateTermination: (_directory, token) => tokens.push([...token]) > 0,
    });
    requestDriverTermination(platform, driver.aeronDirectoryName, Uint8Array.of(1, 2));
    driver.invoker.invoke();
    await driver.closed;
    expect(tokens).toEqual([[1, 2]]);
  });

  it('counts occurrences of an error in a single entry of its error log', async () => {
    const { platform } = newWorld();
    const error = new Error('broken validator');
    const driver = await launch(platform, {
      validateTermination: () => {
        throw error;
      },
    });
    for (let i = 0; i < 3; i++) {
      requestDriverTermination(platform, driver.aeronDirectoryName);
      driver.invoker.invoke();
    }
    const cnc = mapCncFile(platform, cncFilePath(driver.aeronDirectoryName));
    const entries = distinctErrors(cnc.errorLog).map((each) => `${each.observationCount} ${each.text.split('\n')[0]}`);
    expect(entries).toEqual(['3 Error: broken validator']);
    expect(new CountersReader(cnc.countersMetadata, cnc.countersValues).getCounterValue(15)).toBe(3);
  });

  it.each([
    ['stderr', 1],
    ['stdout', 1],
    ['no_op', 0],
  ] as const)(
    'prints errors that do not fit into its error log with the fallback logger %s',
    async (fallbackLogger, expected) => {
      const { platform } = newWorld();
      const notified: string[] = [];
      let count = 0;
      const driver = await launch(platform, {
        fallbackLogger,
        logger: warningLogger((text) => notified.push(text)),
        validateTermination: () => {
          throw new Error(`${count++} ${'x'.repeat(4096)}`);
        },
      });
      notified.length = 0;
      // An error takes a little more than 4 KiB, so about a thousand fit in 4 MiB.
      for (let i = 0; i < 1100 && notified.length === 0; i++) {
        requestDriverTermination(platform, driver.aeronDirectoryName);
        driver.invoker.invoke();
      }
      expect(count).toBeGreaterThan(400);
      expect(notified).toHaveLength(expected);
      expect(notified.every((text) => text.startsWith('error log is full'))).toBe(true);
    },
  );

  it.each([
    ['0', 0, 0],
    ['1500us', 1, 2],
  ])('reuses a freed counter after the configured time: %s', async (timeout, restingMs, reusableMs) => {
    const { world, platform } = newWorld();
    const driver = await launch(platform, { counterFreeToReuseTimeoutNs: timeout });
    const cnc = mapCncFile(platform, cncFilePath(driver.aeronDirectoryName));
    const ring = new ManyToOneRingBuffer(cnc.toDriver);
    const counters = new CountersReader(cnc.countersMetadata, cnc.countersValues);
    const scratch = AtomicBuffer.allocate(256);
    const addCounter = (): number => {
      const correlationId = ring.nextCorrelationId();
      const command = new CounterMessageFlyweight().wrap(scratch, 0);
      Object.assign(command, { clientId: 9, correlationId, typeId: 1000, key: new Uint8Array(0), label: 'c' });
      ring.write(CommandId.ADD_COUNTER, scratch, 0, command.encodedLength);
      driver.invoker.invoke();
      return counters.findByTypeIdAndRegistrationId(1000, correlationId);
    };
    const removeCounter = (counterId: number): void => {
      const registrationId = counters.getCounterRegistrationId(counterId);
      const command = new RemoveCounterFlyweight().wrap(scratch, 0);
      Object.assign(command, { clientId: 9, correlationId: ring.nextCorrelationId(), registrationId });
      ring.write(CommandId.REMOVE_COUNTER, scratch, 0, command.encodedLength);
      driver.invoker.invoke();
    };
    const counterId = addCounter();
    removeCounter(counterId);
    world.step(restingMs * 1e6);
    if (reusableMs > 0) {
      expect(addCounter()).not.toBe(counterId);
    }
    world.step((reusableMs - restingMs) * 1e6);
    expect(addCounter()).toBe(counterId);
  });

  it('prints its settings if printConfiguration is set', async () => {
    const { platform } = newWorld();
    const printed: string[] = [];
    await launch(platform, { printConfiguration: true, logger: testLogger((text) => printed.push(text)) });
    expect(printed).toHaveLength(2);
    expect(printed[1]).toMatch(/\naeron\.dir=\/dev\/shm\/aeron-sim\n.*\ndatagram transport in use: sim/s);
  });

  it('shows in a counter how it sends and receives datagrams', async () => {
    const { platform } = newWorld();
    const driver = await launch(platform, {});
    expect(driver.datagramTransport).toBe('sim');
    const { countersMetadata, countersValues } = mapCncFile(platform, cncFilePath(driver.aeronDirectoryName));
    const labels: string[] = [];
    new CountersReader(countersMetadata, countersValues).forEachMetadata((_id, typeId, _key, label) => {
      if (typeId === 10_001) {
        labels.push(label);
      }
    });
    expect(labels).toEqual(['Datagram transport: sim']);
  });

  it('reads settings from its environment', async () => {
    const { platform } = newWorld();
    const environment = { AERON_DIR: '/tmp/elsewhere', AERON_CLIENT_LIVENESS_TIMEOUT: '12s' };
    const driver = await launch(platform, { environment });
    const cnc = mapCncFile(platform, cncFilePath('/tmp/elsewhere'));
    expect(cnc.clientLivenessTimeoutNs).toBe(12e9);
    expect(driver.config.clientLivenessTimeoutNs).toBe(12e9);
    expect(formatVersion(cnc.version)).toBe('0.2.0');
  });

  it.each([
    [{ timerIntervalNs: 'soon' }, /CONFIGURATION invalid setting: timerIntervalNs=soon/],
    [{ threadingMode: 'SINGLE' }, /threadingMode=SINGLE: expected one of DEDICATED, SHARED_NETWORK, SHARED, INVOKER/],
    [{ threadingMode: 'DEDICATED', callingThread: 'cooperative' }, /platform cannot be passed to the threads/],
    [{ threadingMode: 'SHARED' }, /platform cannot be passed to the threads/],
    [{ nonsense: 1 }, /unknown option: nonsense=1/],
  ])('rejects %j', async (options, message) => {
    const { platform } = newWorld();
    expect(await failureOf(launch(platform, options as MediaDriverOptions))).toMatch(message);
  });
});

describe('an embedded driver', () => {
  it('has its own directory, which is deleted when it closes', async () => {
    const { platform } = newWorld();
    const options: MediaDriverOptions = { platform, threadingMode: 'INVOKER' };
    const first = await MediaDriver.launchEmbedded(options);
    const second = await MediaDriver.launchEmbedded(options);
    expect(first.aeronDirectoryName).toMatch(/^\/dev\/shm\/aeron-sim-[0-9a-f-]{36}$/);
    expect(second.aeronDirectoryName).not.toBe(first.aeronDirectoryName);
    await first.close();
    await second.close();
    expect(platform.files.list('/dev/shm')).toEqual([]);
  });

  it('uses the directory in its options', async () => {
    const { platform } = newWorld();
    const options: MediaDriverOptions = { platform, threadingMode: 'INVOKER', aeronDirectoryName: '/tmp/mine' };
    const driver = await MediaDriver.launchEmbedded(options);
    await driver.close();
    expect(platform.files.kind('/tmp/mine')).toBe('directory');
  });
});

describeUnless(NOT_POSIX).each(['cooperative', 'owner'] as const)(
  'a driver in the calling thread, as its %s',
  (callingThread) => {
    const parent = mkdtempSync(join(tmpdir(), 'aeron-media-driver-'));
    const aeronDirectoryName = join(parent, 'driver');
    afterAll(() => rmSync(parent, { recursive: true, force: true }));

    it('runs autonomously on real files until it is closed', async () => {
      const platform = nodePlatform();
      const driver = await MediaDriver.launch({
        aeronDirectoryName,
        callingThread,
        timerIntervalNs: '5ms',
        environment: {},
      });
      const ring = new ManyToOneRingBuffer(mapCncFile(platform, cncFilePath(driver.aeronDirectoryName)).toDriver);
      const startMs = ring.consumerHeartbeatTimeMs;
      while (ring.consumerHeartbeatTimeMs === startMs) {
        await new Promise((resolve) => setImmediate(resolve));
      }
      expect(readdirSync(aeronDirectoryName)).toContain('publications');
      await driver.close();
      expect(ring.consumerHeartbeatTimeMs).toBe(-1);
      expect(existsSync(aeronDirectoryName)).toBe(true);
      if (process.platform === 'linux') {
        expect(512 * statSync(cncFilePath(aeronDirectoryName)).blocks).toBeLessThan(2 ** 20);
      }
    });

    it('closes on an allowed termination request', async () => {
      const driver = await MediaDriver.launch({
        aeronDirectoryName,
        callingThread,
        terminationValidator: 'allow',
        dirDeleteOnShutdown: true,
        environment: {},
      });
      requestDriverTermination(nodePlatform(), aeronDirectoryName);
      await driver.closed;
      expect(existsSync(aeronDirectoryName)).toBe(false);
    });
  },
);

describe('diagnostics channels of a driver', () => {
  const NAMES = ['launch', 'close', 'error', 'termination'].map((event) => `aeron:driver:${event}`);

  function listen(platform: SimulatedPlatform) {
    const received: [string, Readonly<Record<string, unknown>>][] = [];
    for (const name of NAMES) {
      platform.diagnostics.subscribe(name, (message) => received.push([name, message as (typeof received)[number][1]]));
    }
    return received;
  }

  it('publish its launch, a termination request, and its shutdown', async () => {
    const { platform } = newWorld();
    const received = listen(platform);
    const driver = await launch(platform, { validateTermination: () => true });
    const { aeronDirectoryName } = driver;
    requestDriverTermination(platform, aeronDirectoryName);
    driver.invoker.invoke();
    await driver.closed;
    const identity = { aeronDirectory: aeronDirectoryName, pid: platform.host.pid, threadingMode: 'INVOKER' };
    expect(received).toEqual(['launch', 'termination', 'close'].map((event) => [`aeron:driver:${event}`, identity]));
    expect(driver.toString()).toBe(
      `MediaDriver{aeronDirectory=${aeronDirectoryName} threadingMode=INVOKER isClosed=true}`,
    );
  });

  it('publish the errors that it counts', async () => {
    const { platform } = newWorld();
    const received = listen(platform);
    const errors: Error[] = [];
    const driver = await launch(platform, {
      errorHandler: (error) => errors.push(error),
      validateTermination: () => {
        throw new Error('broken validator');
      },
    });
    requestDriverTermination(platform, driver.aeronDirectoryName);
    driver.invoker.invoke();
    await driver.close();
    expect(received.map(([name]) => name)).toEqual(['aeron:driver:launch', 'aeron:driver:error', 'aeron:driver:close']);
    expect(received[1]?.[1]['error']).toBe(errors[0]);
    expect(received[1]?.[1]).toMatchObject({ error: { message: expect.stringContaining('broken validator') } });
  });
});

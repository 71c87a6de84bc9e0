// SPDX-License-Identifier: Apache-2.0

import { ErrorCode } from '@aeron/codecs/internal';
import {
  AtomicBuffer,
  CountersManager,
  IDLE_RUNNABLE,
  IDLE_UNSIGNALLED,
  Schedule,
  ThreadLocalQueue,
} from '@aeron/core/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { ControlProtocolError } from '../channels/control-protocol-error.ts';
import { settledResolution } from '../channels/name-resolver.ts';
import { resolveDriverConfig } from '../config/driver-config.ts';
import type { LogId, NativeResourceCommand, NativeResourceResponse } from '../shared/agent-commands.ts';
import type { DriverQueues } from '../shared/driver-queues.ts';
import { SystemCounters } from '../status/system-counters.ts';
import { LogFileStore } from './log-file-store.ts';
import type { MappedLog } from './mapped-log.ts';
import { NativeResourceAgent } from './native-resource-agent.ts';
import { type LogRequest, NativeResourceProxy } from './native-resource-proxy.ts';

const DIRECTORY = '/dev/shm/aeron-test';
const TERM_LENGTH = 64 * 1024;
const LOG_LENGTH = 3 * TERM_LENGTH + 4096;
const LOG: LogId = { logKind: 'publication', registrationId: 42 };
const LOG_PATH = `${DIRECTORY}/publications/42.logbuffer`;

const IDLE = { doWork: () => 0, close: () => undefined };

function fixture({
  queueCapacity = 8,
  threshold = 0,
  capacity = 16 * 1024 * 1024,
  freeLimit = 1,
  hasOwnWork = false,
} = {}) {
  const world = new SimulatedWorld(1);
  const host = world.host('h', { volumes: [{ root: '/dev/shm', capacity, isVolatile: true }] });
  const platform = world.platform('h');
  const errors: Error[] = [];
  const counts = { freeFails: 0 };
  const commands = new ThreadLocalQueue<NativeResourceCommand>(queueCapacity);
  const responses = new ThreadLocalQueue<NativeResourceResponse>(queueCapacity);
  const onError = (error: Error) => {
    errors.push(error);
  };
  const options = {
    aeronDirectoryName: DIRECTORY,
    lowStorageWarningThreshold: threshold,
  };
  const config = resolveDriverConfig({ options }, platform);
  const counterMemory = [AtomicBuffer.allocate(64 * 512), AtomicBuffer.allocate(64 * 128)] as const;
  const manager = new CountersManager(...counterMemory, { epochClock: platform.clock });
  const systemCounters = new SystemCounters(manager, config);
  const store = new LogFileStore(platform, config, onError);
  const onFreeFail = () => {
    counts.freeFails++;
  };
  const resolver = {
    name: 'test',
    lookup: (name: string) => name,
    resolve: () => settledResolution(undefined),
    hasOwnWork,
    ...IDLE,
  };
  const channels = {
    resolver,
    hostResolver: resolver,
    multicastTtl: 0,
    interfaces: () => [],
    nextUniqueNumber: () => 1,
  };
  const agent = new NativeResourceAgent(
    { schedule: new Schedule(platform), timerSlackNs: 0, commands, responses, store, channels, onFreeFail, onError },
    freeLimit,
    'nra',
  );
  const queues = { proxy: () => commands, inbox: () => responses } as Partial<DriverQueues> as DriverQueues;
  const proxy = new NativeResourceProxy({ config, platform, systemCounters, onError }, queues);
  agent.onStart();
  return { files: platform.files, disk: host.disk, errors, counts, systemCounters, agent, proxy };
}

function create({ agent, proxy }: Pick<ReturnType<typeof fixture>, 'agent' | 'proxy'>, log = LOG, sparse = true) {
  const request = proxy.newLog(log, TERM_LENGTH, sparse);
  expect(request.poll()).toBeUndefined();
  agent.doWork();
  return request.poll() as MappedLog;
}

function failure(request: LogRequest): ControlProtocolError {
  try {
    request.poll();
  } catch (error) {
    if (error instanceof ControlProtocolError) {
      return error;
    }
  }
  throw new Error('the request did not fail as expected');
}

describe('native resources', () => {
  it.each([true, false])('create a log of the right length, zeroed and mapped; sparse %s', (isSparse) => {
    const driver = fixture();
    const log = create(driver, LOG, isSparse);
    expect(log.path).toBe(LOG_PATH);
    expect(driver.files.length(LOG_PATH)).toBe(LOG_LENGTH);
    expect(log.terms.map((term) => term.capacity)).toEqual([TERM_LENGTH, TERM_LENGTH, TERM_LENGTH]);
    expect(log.metadata.capacity).toBe(4096);
    expect(log.terms[2]?.bytes.every((byte) => byte === 0)).toBe(true);
    expect(driver.systemCounters.get('BYTES_CURRENTLY_MAPPED').get()).toBe(LOG_LENGTH);
  });

  it('are due if there is a command, and poll if the resolver must be polled', () => {
    const [driver, withResolver] = [fixture(), fixture({ hasOwnWork: true })];
    driver.agent.doWork();
    withResolver.agent.doWork();
    expect(driver.agent.schedule.idleTimeNs()).toBeGreaterThan(0);
    expect(withResolver.agent.schedule.idleTimeNs()).toBe(IDLE_UNSIGNALLED);
    driver.proxy.newLog(LOG, TERM_LENGTH, true);
    expect(driver.agent.schedule.idleTimeNs()).toBe(IDLE_RUNNABLE);
  });

  it('reserve a long log in steps, and leave no file if the space runs out meanwhile', () => {
    const { agent, proxy, disk, files } = fixture();
    const volume = disk.volumeOf(DIRECTORY);
    const request = proxy.newLog(LOG, 4 * 2 ** 20, false);
    for (const mebibytes of [2, 4, 6]) {
      agent.doWork();
      expect([volume.used / 2 ** 20, request.poll(), agent.schedule.idleTimeNs()]).toEqual([
        mebibytes,
        undefined,
        IDLE_RUNNABLE,
      ]);
    }
    volume.capacity = volume.used;
    agent.doWork();
    expect(failure(request).errorCode).toBe(ErrorCode.STORAGE_SPACE);
    expect([files.kind(LOG_PATH), volume.used]).toEqual(['none', 0]);
  });

  it('have a separate directory for images', () => {
    const driver = fixture();
    expect(create(driver, { logKind: 'image', registrationId: 42 }).path).toBe(`${DIRECTORY}/images/42.logbuffer`);
  });

  it('return a log only once', () => {
    const driver = fixture();
    const request = driver.proxy.newLog(LOG, TERM_LENGTH, true);
    driver.agent.doWork();
    expect(request.poll()).toBeDefined();
    expect(request.poll()).toBeUndefined();
  });

  it('unmap and delete a freed log', () => {
    const driver = fixture();
    driver.proxy.free(LOG, create(driver));
    expect(driver.systemCounters.get('BYTES_CURRENTLY_MAPPED').get()).toBe(0);
    driver.agent.doWork();
    expect(driver.files.kind(LOG_PATH)).toBe('none');
    expect(driver.counts.freeFails).toBe(0);
  });

  it('retry failed deletions until they succeed, and count the failures', () => {
    const driver = fixture();
    const log = create(driver);
    driver.disk.faults.failNext({ operation: 'delete', pathIncludes: '42.logbuffer', count: 3 }, 'EBUSY');
    driver.proxy.free(LOG, log);
    for (let i = 0; i < 3; i++) {
      driver.agent.doWork();
    }
    expect(driver.files.kind(LOG_PATH)).toBe('none');
    expect(driver.counts.freeFails).toBe(3);
    driver.agent.doWork();
    expect(driver.counts.freeFails).toBe(3);
  });

  it('limit the number of retried deletions per duty cycle', () => {
    const driver = fixture({ freeLimit: 3 });
    const directory = `${DIRECTORY}/publications`;
    const ids = [1, 2, 3, 4].map((registrationId) => ({ logKind: 'publication', registrationId }) as const);
    const logs = ids.map((id) => create(driver, id));
    driver.disk.faults.permit(directory, 'read-only');
    ids.forEach((id, i) => {
      driver.proxy.free(id, logs[i] as MappedLog);
      driver.agent.doWork();
    });
    const failsBefore = driver.counts.freeFails;
    driver.agent.doWork();
    expect(driver.counts.freeFails - failsBefore).toBe(3);
    driver.disk.faults.permit(directory, 'read-write');
    driver.agent.doWork();
    expect(driver.files.list(directory)).toHaveLength(1);
    driver.agent.doWork();
    expect(driver.files.list(directory)).toEqual([]);
  });

  it('respond with STORAGE_SPACE if there is not enough disk space, and leave no file', () => {
    const driver = fixture({ capacity: LOG_LENGTH - 1 });
    const request = driver.proxy.newLog(LOG, TERM_LENGTH, false);
    driver.agent.doWork();
    const error = failure(request);
    expect(error.errorCode).toBe(ErrorCode.STORAGE_SPACE);
    expect(driver.files.kind(LOG_PATH)).toBe('none');
    expect(driver.systemCounters.get('BYTES_CURRENTLY_MAPPED').get()).toBe(0);
  });

  it('warn if there is little free disk space', () => {
    const driver = fixture({ threshold: 1024 * 1024 * 1024 });
    create(driver);
    expect(driver.errors.map((error) => error.message)).toEqual([expect.stringContaining('space is running low')]);
  });

  it('respond with a generic error for other errors', () => {
    const driver = fixture();
    driver.disk.faults.failNext({ operation: 'truncate' }, 'EIO');
    const request = driver.proxy.newLog(LOG, TERM_LENGTH, true);
    driver.agent.doWork();
    const error = failure(request);
    expect(error.errorCode).toBe(ErrorCode.GENERIC_ERROR);
    expect(error.message).toMatch(/^Error: EIO/);
    expect(driver.files.kind(LOG_PATH)).toBe('none');
  });

  it('reject a second log with the same id and keep the first', () => {
    const driver = fixture();
    create(driver);
    const request = driver.proxy.newLog(LOG, TERM_LENGTH, true);
    driver.agent.doWork();
    expect(failure(request).message).toContain('already exists');
    expect(driver.files.kind(LOG_PATH)).toBe('file');
  });

  it.each(['before', 'after'])('delete a log whose request was cancelled %s it was made', (when) => {
    const driver = fixture();
    const request = driver.proxy.newLog(LOG, TERM_LENGTH, true);
    if (when === 'before') {
      request.cancel();
    }
    driver.agent.doWork();
    driver.proxy.doWork();
    if (when === 'after') {
      request.cancel();
    }
    driver.agent.doWork();
    expect(driver.files.list(`${DIRECTORY}/publications`)).toEqual([]);
    expect(request.poll()).toBeUndefined();
  });

  it('apply back pressure if the queue is full, and count failed offers', () => {
    const driver = fixture({ queueCapacity: 2 });
    const logs = [1, 2, 3].map((registrationId) => ({ logKind: 'publication', registrationId }) as const);
    const requests = logs.map((log) => driver.proxy.newLog(log, TERM_LENGTH, true));
    expect(driver.proxy.isApplyingBackPressure).toBe(true);
    expect(driver.systemCounters.get('NATIVE_RESOURCE_AGENT_PROXY_FAILS').get()).toBe(1);
    for (let i = 0; i < 4; i++) {
      driver.agent.doWork();
      driver.proxy.doWork();
    }
    expect(requests.map((request) => request.poll()?.path)).toEqual(
      [1, 2, 3].map((id) => `${DIRECTORY}/publications/${id}.logbuffer`),
    );
    expect(driver.proxy.isApplyingBackPressure).toBe(false);
  });

  it('delete all files when the driver closes, also of unfinished requests', () => {
    const driver = fixture({ queueCapacity: 2 });
    const mapped = create(driver);
    for (const registrationId of [1, 2, 3, 4]) {
      driver.proxy.newLog({ logKind: 'publication', registrationId }, TERM_LENGTH, true);
    }
    driver.agent.doWork();
    driver.agent.onClose();
    driver.proxy.close();
    driver.proxy.free(LOG, mapped);
    expect(driver.files.list(`${DIRECTORY}/publications`)).toEqual([]);
    expect(driver.systemCounters.get('BYTES_CURRENTLY_MAPPED').get()).toBe(0);
  });
});

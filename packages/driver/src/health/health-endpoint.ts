// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the health server in a dedicated thread, so that requests take no time from a service or a driver. The thread
 * that started the server writes a heartbeat to show that it is not stuck. See
 * docs/internals/transport.md#observability.
 */
import { setPriority } from 'node:os';
import type { Logger } from '@aeron/core';
import {
  ComponentLogger,
  ConfigurationError,
  isModulePresent,
  nodePlatform,
  nodeThreadContext,
  realTime,
  settingsTable,
  text,
  toError,
  withFields,
} from '@aeron/core/internal';
import { STUCK_AFTER_MS } from '../observe/heartbeats.ts';
import { HealthReader, type HealthTarget, unhealthy } from './health-reader.ts';
import { serveHealth } from './health-server.ts';

const HEARTBEAT_INTERVAL_MS = 500;
/** The nice value of the health thread. When it competes with a busy thread, it gets about a tenth of a core. */
const NICENESS = 10;

export const healthSettings = settingsTable({
  health: text({
    isBasic: true,
    doc: 'Address of the HTTP endpoint that serves GET /health, /ready and /metrics. Unset: disabled.',
  }),
});

export const HEALTH_OPTION = { health: '--health <host:port>' } as const;

export interface HealthEndpoint {
  close(): Promise<void>;
}

/** The serializable data with which the health thread starts. `info` tells the thread what to monitor. */
interface HealthThreadSpec<Info> {
  readonly endpoint: string;
  readonly aeronDirectoryName: string;
  readonly info: Info;
}

interface ThreadData<Info> extends HealthThreadSpec<Info> {
  /** The time of the main thread's last heartbeat, on the `elapsedNs` clock, which is the same in all threads. */
  readonly heartbeatNs: BigInt64Array;
}

/**
 * Starts the health endpoint. It listens until it is closed, and never keeps the process alive.
 *
 * @param module the module that the thread runs. It must call `runHealthThread` with the same `createTarget`.
 * @throws ConfigurationError if the endpoint is invalid or can't be bound.
 */
export async function serveProbes<Info>(
  spec: HealthThreadSpec<Info>,
  module: string,
  createTarget: (info: Info) => HealthTarget,
  baseLogger: Logger,
): Promise<HealthEndpoint> {
  const logger = new ComponentLogger('health', baseLogger);
  if (!isModulePresent(module)) {
    logger.log(
      'THREAD_MODULE_MISSING',
      withFields`the health endpoint runs in the application's event loop, because its thread module is missing from the bundle: module=${module}`,
    );
    return serveTarget(spec, createTarget(spec.info));
  }
  const heartbeatNs = new BigInt64Array(new SharedArrayBuffer(BigInt64Array.BYTES_PER_ELEMENT));
  const beat = (): void => void Atomics.store(heartbeatNs, 0, BigInt(elapsedNs()));
  beat();
  const timer = realTime.setInterval(beat, HEARTBEAT_INTERVAL_MS).unref();
  const thread = nodePlatform().threads.spawn('aeron-health', module, {
    ...spec,
    heartbeatNs,
  } satisfies ThreadData<Info>);
  const close = async (): Promise<void> => {
    realTime.clearInterval(timer);
    thread.setKeepAlive(true);
    thread.post('close');
    await thread.exited;
  };
  const startupError = await new Promise<unknown>((resolve) => {
    thread.onMessage(resolve);
    thread.onError((error) => {
      logger.log('ENDPOINT_UNAVAILABLE', `health endpoint failed: ${error.message}`);
      resolve(error.message);
    });
  });
  if (startupError !== null) {
    await close();
    throw new ConfigurationError(String(startupError));
  }
  thread.setKeepAlive(false);
  return { close };
}

/** The thread's main function. It posts one message: null if the server is listening, or else why that failed. */
export async function runHealthThread<Info>(createTarget: (info: Info) => HealthTarget): Promise<void> {
  const context = nodeThreadContext();
  const data = context.data as ThreadData<Info>;
  let server: HealthEndpoint | undefined;
  context.onMessage(() => {
    void server?.close();
    context.close();
  });
  try {
    server = await serveTarget(data, withHeartbeatCheck(createTarget(data.info), data.heartbeatNs));
    lowerPriority();
    context.post(null);
  } catch (error) {
    context.post(toError(error).message);
  }
}

async function serveTarget(spec: HealthThreadSpec<unknown>, monitored: HealthTarget): Promise<HealthEndpoint> {
  const reader = new HealthReader(nodePlatform(), spec.aeronDirectoryName, monitored);
  const server = await serveHealth(spec.endpoint, reader);
  return {
    async close() {
      server.close();
      reader.close();
    },
  };
}

function withHeartbeatCheck(monitored: HealthTarget, heartbeatNs: BigInt64Array): HealthTarget {
  return {
    ...monitored,
    healthOf(counters, nowMs) {
      const ageMs = Math.round((elapsedNs() - Number(Atomics.load(heartbeatNs, 0))) / 1e6);
      return ageMs > STUCK_AFTER_MS
        ? unhealthy(`the main thread is stuck: lastContactAgeMs=${ageMs}`)
        : monitored.healthOf(counters, nowMs);
    },
  };
}

/** Returns a monotonic time that keeps counting during process pauses, since a stuck main thread can look like one. */
function elapsedNs(): number {
  const { clock } = nodePlatform();
  return clock.elapsedNs?.() ?? clock.nanoTime();
}

/** Lowers the priority of this thread, on Linux only. On other systems the call would slow down the whole process. */
function lowerPriority(): void {
  try {
    if (process.platform === 'linux') {
      setPriority(NICENESS);
    }
  } catch {
    // The process has a lower priority already, or a sandbox forbids the call. The endpoint still works.
  }
}

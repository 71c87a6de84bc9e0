// SPDX-License-Identifier: Apache-2.0
/** Our client in a separate process, so that it runs beside the others and can be killed. */
import { fileURLToPath } from 'node:url';
import { Child } from '../../support/child.ts';
import type { InteropClient } from './interop-client.ts';

/** node-process.ts with its helpers, which tests/interop/main.ts bundles. A bundle starts five times as fast. */
export const NODE_PROCESS_BUNDLE = fileURLToPath(new URL('../../../.build/node-process.mjs', import.meta.url));

export interface NodeProcessCall {
  readonly id: number;
  readonly method: string;
  readonly args: readonly unknown[];
}

export interface NodeProcessResponse {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: unknown;
}

interface Waiting {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
}

export async function connectNodeProcess(directory: string, driverTimeoutMs: number): Promise<InteropClient> {
  const child = new Child(NODE_PROCESS_BUNDLE, [], {
    stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
    serialization: 'advanced',
    cwd: __dirname,
  });
  const call = caller(child);
  await call('connect', [directory, driverTimeoutMs]);
  const own: Readonly<Record<string, unknown>> = {
    kind: 'node-process',
    kill: () => child.kill(),
    suspend: async () => child.signal('SIGSTOP'),
    resume: async () => child.signal('SIGCONT'),
    close: async () => {
      if (!child.hasExited) {
        await call('close', []);
        await child.kill();
      }
    },
  };
  // Every other operation goes to the process as it is.
  return new Proxy(own, {
    get: (target, method) =>
      method === 'then' ? undefined : (target[String(method)] ?? ((...args: unknown[]) => call(String(method), args))),
  }) as unknown as InteropClient;
}

function caller(child: Child): (method: string, args: readonly unknown[]) => Promise<unknown> {
  const waiting = new Map<number, Waiting>();
  let calls = 0;
  child.process.on('message', (response: NodeProcessResponse) => {
    const call = waiting.get(response.id);
    waiting.delete(response.id);
    if ('error' in response) {
      call?.reject(Object.assign(new Error('rejected'), response.error));
    } else {
      call?.resolve(response.value);
    }
  });
  child.process.on('exit', (code, signal) => {
    for (const call of waiting.values()) {
      call.reject(new Error(`the process of our client ended: code=${code} signal=${signal}`));
    }
    waiting.clear();
  });
  return (method, args) =>
    new Promise((resolve, reject) => {
      const id = calls++;
      waiting.set(id, { resolve, reject });
      child.process.send({ id, method, args } satisfies NodeProcessCall, (error) => error && reject(error));
    });
}

// SPDX-License-Identifier: Apache-2.0
/** The system calls of doorbells, through koffi. They are loaded on first use, in each thread. */
import { bindKoffi } from '../bind-koffi.ts';

/** Results are those of the C library: -1 means a failure. */
export interface NativeCalls {
  mkfifo(path: string, mode: number): number;
  fcntl(descriptor: number, command: number, argument: number): number;
  read(descriptor: number, target: Uint8Array, length: number): number;
  write(descriptor: number, source: Uint8Array, length: number): number;
  ppoll(descriptors: Int32Array, count: number, timespec: Int32Array, signalMask: null): number;
  yieldCore(): number;
  /** The epoll descriptor of this thread's event loop. It is readable while the loop has events to deliver. */
  readonly eventLoopDescriptor: number;
}

interface Koffi {
  load(path: null): { func<Call = (...values: unknown[]) => number>(definition: string): Call };
  readonly node: { readonly env: unknown };
}

let loaded: NativeCalls | Error | undefined;

/** @returns undefined except in Node on 64-bit Linux. Deno and Bun have other event loops. */
export function nativeCalls(): NativeCalls | undefined {
  const { platform, arch, versions } = process;
  if (platform !== 'linux' || !['x64', 'arm64'].includes(arch) || 'deno' in versions || 'bun' in versions) {
    return undefined;
  }
  loaded ??= bindKoffi(bind);
  return loaded instanceof Error ? undefined : loaded;
}

function bind(koffi: Koffi): NativeCalls {
  const library = koffi.load(null);
  const loop = [null];
  const status = library.func('int napi_get_uv_event_loop(void *, _Out_ void **)')(koffi.node.env, loop);
  if (status !== 0) {
    throw new Error(`can't find the event loop: status=${status}`);
  }
  return {
    mkfifo: library.func('int mkfifo(const char *, uint32_t)'),
    fcntl: library.func('int fcntl(int, int, int)'),
    read: library.func('int read(int, void *, size_t)'),
    write: library.func('int write(int, void *, size_t)'),
    ppoll: library.func('int ppoll(void *, size_t, void *, void *)'),
    yieldCore: library.func('int sched_yield()'),
    eventLoopDescriptor: library.func('int uv_backend_fd(void *)')(loop[0]),
  };
}

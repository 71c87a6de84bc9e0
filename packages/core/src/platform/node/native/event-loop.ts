// SPDX-License-Identifier: Apache-2.0
/** This thread's libuv loop, through koffi. */
import { isMainThread } from 'node:worker_threads';
import { realTime } from '@aeron/base/internal';
import { bindKoffi, type Koffi, lazyBinding } from './bind-koffi.ts';
import { isBunOrDeno } from './runtime.ts';

const UV_POLL = 8;
const UV_READABLE = 1;

export interface EventLoop {
  /** The loop's epoll descriptor. It is readable while the loop has events to deliver. */
  readonly descriptor: number;
  /**
   * Keeps the loop from sleeping while `descriptor` is readable, and calls `listener` in each of its iterations. It
   * does not keep the process alive. Undefined in a worker, which aborts the process if it ends with an open handle.
   *
   * @returns a function that stops watching.
   */
  readonly watch: ((descriptor: number, listener: () => void) => () => void) | undefined;
}

const load = lazyBinding(() => {
  const { platform, arch } = process;
  const isSupported = platform === 'linux' && ['x64', 'arm64'].includes(arch) && !isBunOrDeno();
  return isSupported ? bindKoffi(bind) : new Error('the event loop is not that of Node on 64-bit Linux');
});

/** @returns undefined except in Node on 64-bit Linux: Deno and Bun have other event loops. */
export function eventLoop(): EventLoop | undefined {
  const loaded = load();
  return loaded instanceof Error ? undefined : loaded;
}

function bind(koffi: Koffi<number>): EventLoop {
  const library = koffi.load(null);
  const result = [null];
  check(
    'napi_get_uv_event_loop',
    library.func('int napi_get_uv_event_loop(void *, _Out_ void **)')(koffi.node.env, result),
  );
  const [loop] = result;
  // libuv can't call JavaScript, so its callback is a function without an effect. The listener runs from an immediate,
  // which an iteration runs even if it is unreferenced.
  const watch = (descriptor: number, listener: () => void): (() => void) => {
    const handle = library.func('void *malloc(size_t)')(library.func('size_t uv_handle_size(int)')(UV_POLL));
    check('uv_poll_init', library.func('int uv_poll_init(void *, void *, int)')(loop, handle, descriptor));
    const callback = library.symbol('uv_handle_get_data');
    check('uv_poll_start', library.func('int uv_poll_start(void *, int, void *)')(handle, UV_READABLE, callback));
    library.func('void uv_unref(void *)')(handle);
    const onIteration = (): void => {
      immediate = realTime.setImmediate(onIteration).unref();
      listener();
    };
    let immediate = realTime.setImmediate(onIteration).unref();
    return () => {
      realTime.clearImmediate(immediate);
      library.func('void uv_close(void *, void *)')(handle, library.symbol('free'));
    };
  };
  return {
    descriptor: library.func('int uv_backend_fd(void *)')(loop),
    watch: isMainThread ? watch : undefined,
  };
}

function check(name: string, status: number): void {
  if (status !== 0) {
    throw new Error(`${name} failed: status=${status}`);
  }
}

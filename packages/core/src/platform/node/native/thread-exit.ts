// SPDX-License-Identifier: Apache-2.0
/**
 * Releases descriptors and mappings when a worker thread exits. These resources belong to the process, so they would
 * outlive the thread, and a terminated thread can't run JavaScript to release them. This module therefore uses Node's
 * native cleanup hooks, which run even for a terminated thread. Each hook gets one argument. See
 * docs/internals/transport.md#files-and-processes.
 */
import { isMainThread } from 'node:worker_threads';
import { bindKoffi, type Koffi, lazyBinding } from './bind-koffi.ts';
import { isBunOrDeno } from './runtime.ts';

interface ThreadExitHooks {
  addClose(descriptor: number): void;
  removeClose(descriptor: number): void;
  /** Registers a hook that unmaps the memory. @returns a function that removes the hook and unmaps immediately. */
  addUnmap(address: bigint, length: number): () => void;
}

/**
 * The mangled C++ names of two functions in V8's add-on API: `v8::ArrayBuffer::NewBackingStore(data, length, deleter,
 * deleterData)` and `v8::BackingStore::~BackingStore()`.
 */
const NEW_BACKING_STORE = '_ZN2v811ArrayBuffer15NewBackingStoreEPvmPFvS1_mS1_ES1_';
const DESTROY_BACKING_STORE = '_ZN2v812BackingStoreD1Ev';

const loadHooks = lazyBinding(load);

/** Closes the descriptor when this thread exits. Call `cancelCloseAtThreadExit` before closing it yourself. */
export function closeAtThreadExit(descriptor: number): void {
  hooks()?.addClose(descriptor);
}

export function cancelCloseAtThreadExit(descriptor: number): void {
  hooks()?.removeClose(descriptor);
}

/**
 * Unmaps the memory when this thread exits.
 *
 * @returns a function that unmaps the memory immediately, or undefined if no hook could be registered. If a function is
 * returned, do not unmap the memory in any other way.
 */
export function unmapAtThreadExit(address: bigint, length: number): (() => void) | undefined {
  return hooks()?.addUnmap(address, length);
}

/**
 * Returns the hooks, or undefined on platforms where they are not known to work. Also returns undefined on the main
 * thread, which needs no hooks because it exits with the process.
 */
function hooks(): ThreadExitHooks | undefined {
  const bindings = loadHooks();
  return bindings instanceof Error ? undefined : bindings;
}

function load(): ThreadExitHooks | Error {
  const { platform, arch, versions } = process;
  const isNode = !(isBunOrDeno() || 'electron' in versions);
  if (isMainThread || platform !== 'linux' || !['x64', 'arm64'].includes(arch) || !isNode) {
    return new Error('thread exit hooks are unnecessary or unavailable in this thread');
  }
  return bindKoffi(bind);
}

function bind(koffi: Koffi): ThreadExitHooks {
  const library = koffi.load(null);
  const { env } = koffi.node;
  const add = library.func('int napi_add_env_cleanup_hook(void *, void *, uintptr_t)');
  const remove = library.func('int napi_remove_env_cleanup_hook(void *, void *, uintptr_t)');
  const [close, munmap, destructor] = ['close', 'munmap', DESTROY_BACKING_STORE].map((name) => library.symbol(name));
  // `NewBackingStore` returns a unique_ptr, which C++ does through a hidden pointer argument. A struct that does not
  // fit into two registers is returned in the same way, so the result is declared as such a struct.
  const uniquePtrType = koffi.struct({ store: 'uintptr_t', unused1: 'uintptr_t', unused2: 'uintptr_t' });
  const newStore = library.func(NEW_BACKING_STORE, uniquePtrType, ['void *', 'size_t', 'void *', 'void *']);
  const destroy = library.func(DESTROY_BACKING_STORE, 'void', ['uintptr_t']);
  const deleteObject = library.func('_ZdlPv', 'void', ['uintptr_t']);
  return {
    addClose: (descriptor) => void add(env, close, descriptor),
    removeClose: (descriptor) => void remove(env, close, descriptor),
    // munmap needs two arguments, but a hook gets only one. So the hook is the destructor of a V8 backing store, whose
    // deleter is munmap. The backing store holds the address and the length, and passes both to its deleter.
    addUnmap: (address, length) => {
      const { store } = newStore(address, length, munmap, null) as { readonly store: unknown };
      add(env, destructor, store);
      return () => {
        remove(env, destructor, store);
        destroy(store);
        deleteObject(store);
      };
    },
  };
}

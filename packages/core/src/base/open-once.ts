// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps clients and drivers in global state instead of module state, so that a hot reload does not open duplicates. See
 * docs/internals/transport.md#waiting-in-a-client.
 */
import {
  AeronError,
  checkArgument,
  consoleLogger,
  dispatchLogMessage,
  Expect,
  errorLogMessage,
  realTime,
  toError,
  withFields,
} from '@aeron/base/internal';

/** A client, a driver or anything else that {@link openOnce} can close. */
export type OpenResource = AsyncDisposable & { readonly isClosed?: boolean };

/** The result of {@link openOnce}. */
export interface OpenOnce<Value> {
  /**
   * Returns the value, and calls `open` first if needed. If one of the resources that `open` registered has closed, for
   * example because its driver was lost, this call closes the other resources and calls `open` again.
   *
   * @throws the error thrown by the `open` function. The next call retries.
   */
  get(): Promise<Value>;
  /**
   * Closes the resources in reverse order. A later `get` opens them again.
   *
   * @throws the first error from closing a resource, after all resources were closed.
   */
  close(): Promise<void>;
}

/**
 * The shared state for one name. It is plain data and not a class, because the thread may have loaded several copies of
 * this package, and all copies read this state.
 */
interface Entry {
  readonly value: Promise<unknown>;
  readonly resources: OpenResource[];
  isOpen: boolean;
  closing: Promise<void> | undefined;
}

/**
 * The key of the entries in the global object. The entries are stored there because a hot reload may evaluate this
 * module again as well, which would reset a module variable.
 */
const GLOBAL_ENTRIES_KEY = Symbol.for('aeron.open-once.1');

/**
 * Opens clients or drivers once in a process, however often a hot reload evaluates the calling module. All calls with
 * the same name share one value. A worker thread has its own value.
 *
 * @example
 * ```ts
 * export const orders = openOnce('orders', async (use) => {
 *   const aeron = use(await Aeron.connect());
 *   return await aeron.addPublication('aeron:ipc', 1001);
 * });
 * await (await orders.get()).offerAsync('order 17');
 * ```
 * @param open runs at the first `get`. The function passes each client and driver to `use`, which returns its argument.
 * If `open` throws, the resources passed so far are closed.
 * @throws AeronError INVALID_ARGUMENT.
 */
export function openOnce<Value>(
  name: string,
  open: (use: <Resource extends OpenResource>(resource: Resource) => Resource) => Value | Promise<Value>,
): OpenOnce<Value> {
  checkArgument('name', name, Expect.name);
  checkArgument('open', open, Expect.function);
  const shared = globalThis as { [GLOBAL_ENTRIES_KEY]?: Map<string, Entry> };
  shared[GLOBAL_ENTRIES_KEY] ??= new Map();
  const entries = shared[GLOBAL_ENTRIES_KEY];

  async function closePreviousAndOpen(previous: Entry | undefined, resources: OpenResource[]): Promise<Value> {
    // Close the previous resources first, because they may hold a directory or a port that the new ones need.
    await (previous && closeEntry(previous).catch(logCloseError));
    try {
      return await open((resource) => {
        resources.push(requireDisposable(name, resource));
        return resource;
      });
    } catch (error) {
      await closeAll(resources).catch(logCloseError);
      throw error;
    }
  }

  return {
    get() {
      const previous = entries.get(name);
      if (previous !== undefined && isUsable(previous)) {
        return previous.value as Promise<Value>;
      }
      const resources: OpenResource[] = [];
      const value = closePreviousAndOpen(previous, resources);
      const entry: Entry = { value, resources, isOpen: false, closing: undefined };
      entries.set(name, entry);
      value.then(
        () => {
          entry.isOpen = true;
        },
        () => {
          entry.closing ??= Promise.resolve();
        },
      );
      return value;
    },
    async close() {
      const entry = entries.get(name);
      await (entry && closeEntry(entry));
    },
  };
}

function isUsable({ resources, isOpen, closing }: Entry): boolean {
  return closing === undefined && !(isOpen && resources.some(({ isClosed }) => isClosed === true));
}

function requireDisposable(name: string, resource: OpenResource): OpenResource {
  if (typeof resource?.[Symbol.asyncDispose] !== 'function') {
    const advice = resource instanceof Promise ? '; await the promise first' : '';
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`use() of openOnce requires an Aeron client or a media driver: name=${name} got=${resource}${advice}`,
    );
  }
  return resource;
}

function closeEntry(entry: Entry): Promise<void> {
  const close = (): Promise<void> => closeAll(entry.resources);
  entry.closing ??= entry.value.then(close, close);
  return entry.closing;
}

async function closeAll(resources: OpenResource[]): Promise<void> {
  const errors: unknown[] = [];
  for (const resource of resources.splice(0).reverse()) {
    try {
      await resource[Symbol.asyncDispose]();
    } catch (error) {
      errors.push(error);
    }
  }
  if (errors.length > 0) {
    throw errors[0];
  }
}

/** Prints an error from closing resources. Throwing it would hide the result or error of `open` from the caller. */
function logCloseError(error: unknown): void {
  dispatchLogMessage(consoleLogger(), errorLogMessage(toError(error), 'client', realTime.epochMs()));
}

// SPDX-License-Identifier: Apache-2.0
/**
 * The boundary to the operating system. All other code gets these interfaces passed in, and uses no `node:*` module,
 * socket, file, clock or thread directly. This lets a simulation run a whole system in one thread with virtual time.
 * Each interface has a real implementation (platform/node), a simulated one (platform/sim), and a conformance suite
 * that both pass (platform/conformance).
 */

import type { Scheduler } from '@aeron/base/internal';
import type { MemoryLimit } from './memory-limit.ts';

/** Highest UDP port. */
export const PORT_MAX = 65_535;

/**
 * The wall clock and the monotonic clock. Read them only once per duty cycle, because each reading takes time.
 *
 * @source agrona/NanoClock
 */
export interface Clock {
  /** Wall clock, ms since the Unix epoch. */
  epochMs(): number;
  /** Monotonic time in ns, from an arbitrary origin that all threads share. It stays a safe integer for 104 days. */
  nanoTime(): number;
  /**
   * Makes `nanoTime`, in all threads, leave out the periods in which the whole process was paused. The caller must then
   * read `nanoTime` at least once a second. This method is absent if the clock has no such pauses.
   *
   * @returns a function that cancels this request.
   */
  excludePauses?(): () => void;
  /** Like `nanoTime`, but includes the pauses that `nanoTime` leaves out. Absent if the clock has no such pauses. */
  elapsedNs?(): number;
}

/** The kind of entry at a path. */
export type PathKind = 'file' | 'directory' | 'other' | 'none';

/**
 * How a file is opened. `read` and `read-write` need an existing file (else ENOENT), `create` needs a free name (else
 * EEXIST), and `open-or-create` opens the file if it exists and creates it if not. All but `read` allow writing and
 * keep the content.
 */
export type FileMode = 'read' | 'read-write' | 'create' | 'open-or-create';

/** An open file. All calls block. Each read or write specifies its position, so there is no shared cursor. */
export interface OpenFile {
  readonly path: string;
  /** The length of the file in bytes. */
  length(): number;
  /**
   * Number of names (hard links) of the file. 0 means that the file was deleted, or replaced by a rename, while open.
   * Windows may not report this count.
   */
  linkCount(): number;
  /**
   * Returns the start of the first hole at or after `position`. A hole is a range of whole blocks that reads as
   * zeros and need not be read. It may have been written, because copy tools store written zeros as holes.
   *
   * @returns the length of the file if there is no hole; undefined if the file system does not report holes.
   */
  nextHole(position: number): number | undefined;
  /** Like `nextHole`, but returns the start of the next data. */
  nextData(position: number): number | undefined;
  /** Reads into `target`. @returns the bytes read, which are fewer than `length` only at the end of the file. */
  read(position: number, target: Uint8Array, targetOffset: number, length: number): number;
  /**
   * Writes the whole range or throws. `source` may be a view of mapped memory; its bytes are not copied on the way to
   * the operating system. If the disk fills up (ENOSPC), a part of the range may have been written.
   */
  write(position: number, source: Uint8Array, sourceOffset: number, length: number): void;
  /** Sets the length. An extended file is filled with zeros, which take no disk space until they are written. */
  truncate(length: number): void;
  /**
   * Reserves disk space for the first `length` bytes, so that writing them later can't fail with ENOSPC. A shorter file
   * is extended with zeros, a longer one keeps its length. If the call fails, the length is unchanged. On a file system
   * that can't reserve space in an existing part of the file, only the appended part is reserved. It is reserved by
   * writing zeros, so it is not a hole.
   *
   * @param reservedLength the bytes at the start that an earlier call reserved. Skipping those bytes saves time.
   */
  allocate(length: number, reservedLength?: number): void;
  /** Blocks until the content and the length are durable, like `fdatasync`. The data then survives a power failure. */
  syncData(): void;
  /**
   * Like `syncData`, but also syncs metadata such as the modification time. Neither method makes the file's directory
   * entry durable: see `Files.syncDirectory`.
   */
  sync(): void;
  /**
   * Like `syncData`, without blocking the thread. Covers what was written before the call. The file may be closed in
   * the meantime. The thread's event loop must run for `state` to change.
   *
   * @param includesMetadata true to sync the metadata too, as `sync` does.
   */
  startSync(includesMetadata?: boolean): FileSync;
  /**
   * Tries to lock the file for this OpenFile, without waiting. The operating system releases the lock when the file is
   * closed or the process exits, for any reason. The lock is advisory, so it blocks only other calls for a lock.
   *
   * @returns `busy` if another OpenFile, in this or another process, has the lock. `unsupported` if the platform or the
   * file system has no such locks.
   */
  tryLock(): 'locked' | 'busy' | 'unsupported';
  /** Closes the file. Idempotent. */
  close(): void;
  /** Closes a read-only file in the background, because freeing the pages of a deleted file can be slow. */
  startClose(): void;
}

/**
 * A sync that runs in the background. If the sync fails, data that was written earlier may never reach the disk. This
 * is true even if the data can still be read, and even if a later sync succeeds. So write the data again, or stop using
 * the file.
 */
export interface FileSync {
  readonly state: 'pending' | 'done' | 'failed';
  readonly error: Error | undefined;
}

/**
 * Access to files and directories. Errors have the operating system's code in `code` (ENOENT, EACCES, ENOSPC, EEXIST,
 * …), or FILE_ACCESS if the path is a symbolic link that another user could have created.
 */
export interface Files {
  kind(path: string): PathKind;
  /** The length of the file in bytes. */
  length(path: string): number;
  /** Modification time, ms since the Unix epoch. */
  modifiedMs(path: string): number;
  /** The mode bits, such as 0o600. Undefined where the operating system has none. */
  permissions(path: string): number | undefined;
  /** Whether the owner of the path is neither this user nor root. The method is absent where files have no owners. */
  isOwnedByOtherUser?(path: string): boolean;
  /** Creates the directory and its missing parents. A no-op if it exists. */
  createDirectories(path: string): void;
  /** Names in the directory, sorted. */
  list(path: string): string[];
  /** Deletes a file. On Windows, this fails with EPERM if a process has mapped the file. */
  deleteFile(path: string): void;
  /**
   * Like `deleteFile`, without blocking the thread: freeing the pages of a large file takes many milliseconds. The
   * deletion counts as a pending sync.
   */
  startDelete(path: string): FileSync;
  /** Deletes a directory with everything in it. A no-op if it does not exist. */
  deleteTree(path: string): void;
  /**
   * Renames a file, and replaces `to` if it exists. Within one file system this is atomic: readers see either the old
   * or the new file. Windows refuses to replace a file that is open, with EPERM.
   */
  rename(from: string, to: string): void;
  /** Blocks until the directory's entries are durable, including the creation, renaming and deletion of files. */
  syncDirectory(path: string): void;
  /** Like `syncDirectory`, without blocking the thread: see `OpenFile.startSync`. */
  startDirectorySync(path: string): FileSync;
  read(path: string): Uint8Array;
  /** Replaces the file's content. */
  write(path: string, content: Uint8Array): void;
  open(path: string, mode: FileMode): OpenFile;
  /** The number of background syncs that this thread has started and that have not completed. */
  readonly pendingSyncCount: number;
  /** Calls `listener` whenever a background sync of this thread completes. @returns a function that removes it. */
  onSyncEnd(listener: () => void): () => void;
  /**
   * Bytes that this process could still allocate on the file system of `path`, which need not exist. For an in-memory
   * file system, a memory limit can lower the result.
   */
  usableSpace(path: string): number;
  /** The total size in bytes of the file system of `path`, or Infinity if it has no limit. */
  totalSpace(path: string): number;
  /** The cgroup memory limit that applies to files at `path` (on tmpfs). Undefined if there is none. */
  memoryLimit(path: string): MemoryLimit | undefined;
  /** Absolute path with symbolic links resolved as far as the path exists. Its separator is `/`, also on Windows. */
  canonical(path: string): string;
}

/** A mapped region of a file: `length` bytes from `memoryOffset` in `memory`. It can be larger than 2 GiB. */
export interface MappedFile {
  readonly path: string;
  readonly length: number;
  readonly memory: ArrayBuffer;
  /** Offset of the region in `memory`. Can differ from 0 if only a part of the file was mapped. */
  readonly memoryOffset: number;
  /** Writes modified pages to the disk. */
  sync(): void;
  /**
   * Releases whole pages of a writable mapping to the file system. The pages then read as zeros in all processes, and
   * take space again when they are touched. The pages must not be written during the call.
   *
   * @param offset in the region. Like `length`, a multiple of the page size.
   * @returns false if the platform or the file system has no holes.
   */
  discard(offset: number, length: number): boolean;
  /**
   * Unmaps the region and releases the file immediately. Views that are still in use become empty or read zeros; they
   * never crash the process. Idempotent.
   */
  unmap(): void;
}

/**
 * How a file is mapped. Never write to a `read-only` mapping: depending on the platform, the bytes go to a private
 * copy, get lost, or crash the process.
 */
export interface MapOptions {
  readonly access: 'read-write' | 'read-only';
  /** Offset in the file, a multiple of the page size; default 0. */
  readonly offset?: number;
  /** The number of bytes to map; default: up to the end of the file. */
  readonly length?: number;
}

/**
 * Maps files into memory. Errors are AeronErrors: MAPPING (invalid range, or rejected by the operating system),
 * FILE_ACCESS (missing, access denied, or exists already) and STORAGE_SPACE (disk full).
 */
export interface FileMapper {
  /** The mapping library in use: `koffi`, `mmap-io` or `sim`. */
  readonly name: string;
  map(path: string, options: MapOptions): MappedFile;
  /**
   * Creates a zeroed file of `length` bytes and maps it. The file must not exist.
   *
   * @param options if `sparse` is false, the disk space is reserved now. Otherwise a later access can crash the process
   * if the disk is full.
   */
  create(path: string, length: number, options: { readonly sparse: boolean }): MappedFile;
}

/** An IP address and port. `address` is numeric: `127.0.0.1`, `fe80::1`, with `%scope` if needed. */
export interface SocketAddress {
  readonly family: 'IPv4' | 'IPv6';
  readonly address: string;
  readonly port: number;
}

/** One address of an active network interface. */
export interface NetworkInterface {
  readonly name: string;
  readonly index: number;
  readonly family: 'IPv4' | 'IPv6';
  readonly address: string;
  /** The length of the network prefix in bits. */
  readonly prefixLength: number;
  readonly isLoopback: boolean;
  /** Whether the interface supports multicast. Assumed true if the platform does not report it. */
  readonly supportsMulticast: boolean;
}

/**
 * Options of a socket. Addresses are numeric. Port 0 selects a free port.
 *
 * @source aeron-driver/UdpChannelTransport
 */
export interface DatagramOptions {
  readonly bind: SocketAddress;
  /** Connects the socket: it sends to this address, and drops datagrams from others. */
  readonly connect?: SocketAddress;
  readonly reuseAddress?: boolean;
  readonly multicast?: {
    /** Group to join. Absent for a socket that only sends. */
    readonly group?: SocketAddress;
    readonly interfaceAddress: string;
    readonly interfaceName?: string;
    readonly ttl?: number;
    readonly loopback?: boolean;
  };
  /** The requested length of the receive buffer in bytes; default: that of the operating system. */
  readonly receiveBufferLength?: number;
  readonly sendBufferLength?: number;
  /** The type of service (IPv4) or traffic class (IPv6). If it can't be set, the socket fails. */
  readonly tos?: number | undefined;
  /** Whether the socket receives high-volume streams. If so, the kernel may coalesce datagrams; see `poll`. */
  readonly isBulkReceiver?: boolean;
  /**
   * Called when a datagram arrives at a socket that had none waiting, to wake the code that polls the socket. The
   * callback itself must not poll. If the transport has a `scan` function, the call comes from `scan`.
   */
  readonly onReadable?: () => void;
}

/** Called for each datagram. `buffer` is valid during the call only. The handler must not poll. */
export type DatagramHandler = (
  buffer: Uint8Array,
  offset: number,
  length: number,
  sourceAddress: string,
  sourcePort: number,
  context: number,
) => void;

/**
 * Called for several datagrams that the kernel coalesced into one message (see `isBulkReceiver`). They are contiguous
 * in `buffer`, and all but the last are `segmentLength` bytes long.
 *
 * @returns whether the handler consumed them all. Otherwise the `DatagramHandler` gets them one by one.
 */
export type DatagramBatchHandler = (
  buffer: Uint8Array,
  offset: number,
  length: number,
  sourceAddress: string,
  sourcePort: number,
  context: number,
  segmentLength: number,
) => boolean;

/** Value of `DatagramSocket.burstLength` if there is no limit. */
export const UNBOUNDED_BURST = 0x40000000;

/** A non-blocking datagram socket. */
export interface DatagramSocket {
  /** `opening` until the socket is bound, which takes one event loop iteration with dgram. If `failed`, see `error`. */
  readonly state: 'opening' | 'open' | 'failed' | 'closed';
  readonly error: Error | undefined;
  /** The bound address; undefined until the socket is open. */
  readonly localAddress: SocketAddress | undefined;
  /** Whether a `reconnect` is in progress. */
  readonly isReconnecting: boolean;
  /** Error of the last completed `reconnect`; undefined if it succeeded. */
  readonly reconnectError: Error | undefined;
  /** The actual length of the receive buffer in bytes, as reported by the operating system. */
  readonly receiveBufferLength: number;
  readonly sendBufferLength: number;
  /** Counts received datagrams that were dropped because `poll` was called too late. Excludes drops by the kernel. */
  readonly droppedCount: number;
  /** The most efficient number of datagrams per `sendBatch` call. */
  readonly maxBatchSize: number;
  /**
   * Maximum number of bytes to send in one burst without overflowing a receive buffer of the default length. At least
   * one datagram; `UNBOUNDED_BURST` if there is no limit.
   */
  readonly burstLength: number;
  /**
   * Delivers at most `limit` datagrams. Datagrams that the kernel coalesced count as one. If a poll returns before
   * reaching its limit although datagrams remain, `onReadable` is called for them.
   *
   * @param onBatch may handle coalesced datagrams all at once. If it returns false, `handler` gets them one by one. A
   *   socket need not call `onBatch`.
   * @returns number of bytes received.
   */
  poll(handler: DatagramHandler, context: number, limit: number, onBatch?: DatagramBatchHandler): number;
  /**
   * Sends one datagram to the connected address, or to `target`. The caller can reuse `source` afterwards.
   *
   * @returns number of bytes sent: `length`, or 0 if the socket can't send now or the peer refused the connection. The
   *   caller should count a result of 0 in the short sends counter.
   * @throws Error with `code` for a permanent problem (EMSGSIZE, EACCES, …). Some platforms report the problem late,
   *   and then the next `send` throws.
   */
  send(source: Uint8Array, offset: number, length: number, target?: SocketAddress): number;
  /**
   * Sends consecutive datagrams, as `send` would.
   *
   * @param lengths of the datagrams. The first one starts at `offset`.
   * @returns number of datagrams sent.
   * @throws Error as `send`, if the first datagram fails.
   */
  sendBatch(source: Uint8Array, offset: number, lengths: Int32Array, count: number, target?: SocketAddress): number;
  /**
   * The longest datagram that the local route to `target` carries without IP fragmentation; 0 if there is no route. The
   * rest of the path may allow less. The method is absent if the transport can't find that out. It is slow.
   */
  maxLengthTo?(target: SocketAddress): number;
  /**
   * If true, a datagram that exceeds the route's MTU is not sent, as if the socket were busy. By default, the
   * operating system fragments it. Setting the current value again costs nothing. Present with `maxLengthTo`.
   */
  setDontFragment?(isForbidden: boolean): void;
  /**
   * Starts to connect the socket to another address. Never throws; see `isReconnecting` and `reconnectError` for the
   * result. If the reconnect fails, the socket stays open, and sends to its previous address or to none. `reconnect`
   * may then be called again.
   */
  reconnect(target: SocketAddress): void;
  /**
   * Lets a connected socket choose its source address again, which it otherwise keeps when the machine's address or
   * route changes. It has no effect if neither has changed, and never throws.
   */
  reroute?(): void;
  /**
   * Selects the interface of a multicast socket again, and joins the group if the socket is not a member on that
   * interface. Both steps are needed after an interface was deleted and created again. The method is absent on a
   * platform whose interfaces never change.
   *
   * @returns whether the socket had to join.
   * @throws Error with `code` while the interface is missing.
   */
  rejoin?(): boolean;
  close(): void;
}

/** Opens datagram sockets. */
export interface Datagrams {
  /** The name of the transport: `dgram`, `batch`, `offload` or `sim`. */
  readonly name: string;
  open(options: DatagramOptions): DatagramSocket;
  interfaces(): readonly NetworkInterface[];
  /**
   * Blocks the thread until a datagram arrives at a polled socket, or the timeout expires. Undefined if datagrams
   * arrive on the event loop, which must run to deliver them.
   */
  readonly wait: ((timeoutNs: number) => void) | undefined;
  /**
   * Calls `onReadable` for each socket that has a waiting datagram and has been polled at least once. Absent if
   * datagrams arrive on the event loop.
   */
  readonly scan?: (() => void) | undefined;
  /**
   * Makes a datagram wake the event loop, and calls `listener` in each iteration of the loop, where it can call `scan`.
   * Absent if that is unnecessary or impossible. @returns a function that stops it.
   */
  readonly watch?: ((listener: () => void) => () => void) | undefined;
  /** The operating system's default and maximum length of socket buffers, in bytes; 0 if unknown. */
  bufferLimits(): Promise<SocketBufferLimits>;
}

/** Socket buffer lengths in bytes, as the operating system reports them (Linux doubles them); 0 if unknown. */
export interface SocketBufferLimits {
  readonly defaultReceive: number;
  readonly maxReceive: number;
  readonly defaultSend: number;
  readonly maxSend: number;
}

/** A name lookup in progress. Poll its state. */
export interface NameLookup {
  readonly state: 'pending' | 'resolved' | 'failed';
  readonly addresses: readonly { readonly family: 'IPv4' | 'IPv6'; readonly address: string }[];
  readonly error: Error | undefined;
}

/**
 * Resolves host names without blocking. Numeric addresses are resolved immediately.
 *
 * @source aeron-driver/NameResolver
 */
export interface Dns {
  lookup(host: string): NameLookup;
}

/** A handle for a thread, held by the thread that started it. */
export interface ThreadHandle {
  readonly name: string;
  readonly exited: Promise<number>;
  post(message: unknown): void;
  onMessage(listener: (message: unknown) => void): void;
  onError(listener: (error: Error) => void): void;
  /** Sets whether the running thread keeps the process alive; default true. */
  setKeepAlive(keepAlive: boolean): void;
  terminate(): Promise<void>;
}

/** The interface that a module gets inside a thread that `Threads.spawn` started. */
export interface ThreadContext {
  /** A copy of the data given to `spawn`. */
  readonly data: unknown;
  /** Sends a copy of the message to the thread that called `spawn`. */
  post(message: unknown): void;
  onMessage(listener: (message: unknown) => void): void;
  /**
   * Calls back when the thread exits, also after an error, but not if the thread is terminated. The callback must
   * finish its work before it returns.
   */
  onExit(callback: () => void): void;
  /** Stops receiving messages, so that the thread exits once it has no other work. */
  close(): void;
}

/** Starts threads and blocks the calling one. */
export interface Threads {
  /**
   * Starts a worker thread.
   *
   * @param module absolute path or file URL of a script, which gets `data` in its ThreadContext.
   * @param heapMiB the limit of the thread's heap. By default, the main thread's limit applies.
   */
  spawn(name: string, module: string, data: unknown, heapMiB?: number): ThreadHandle;
  /** Whether this thread may be blocked. False on a main thread, whose event loop belongs to the application. */
  readonly mayBlock: boolean;
  /** Blocks the calling thread. */
  park(durationNs: number): void;
  /**
   * Creates a `Lag`, which simulates preemption of one agent's thread (docs/internals/testing.md#simulation). Only a
   * simulated platform has this function.
   */
  readonly newLag?: (() => Lag) | undefined;
}

/** Simulates an operating system that preempts an agent's thread. */
export interface Lag {
  /**
   * Called by an agent's schedule before each stage, while the agent has work.
   *
   * @returns true to simulate preemption: the agent stops before this stage, and resumes in its next duty cycle.
   */
  isStopped(): boolean;
}

export type UdpPort = Pick<SocketAddress, 'address' | 'port'>;

/** The user of a bound UDP socket of any process. */
export interface SocketOwner {
  /** The id of the socket's user; undefined for this process's user and for root. */
  readonly otherUserId: number | undefined;
}

/** Properties of this process and its machine. */
export interface Host {
  readonly pid: number;
  readonly userName: string;
  /** The name of the machine, or of its container. */
  readonly hostName: string;
  /** The file name of the script that this process was started with. Undefined if there is none, as in a REPL. */
  readonly entryScriptName?: string | undefined;
  readonly temporaryDirectory: string;
  /** `linux`, `darwin`, `win32`, … */
  readonly operatingSystem: string;
  readonly hasSharedMemoryDirectory: boolean;
  /** Where this user's servers list their mark files for tools. A simulated machine has no such list. */
  readonly serverListDirectory?: string | undefined;
  /** Whether this platform supports `MappedFile.discard`. A file system may still reject the call. */
  readonly canFreePages: boolean;
  /** Environment variables. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Length of a memory page in bytes. */
  readonly pageSize: number;
  /** Id of the calling thread, for `isProcessAlive` and `isOwnThread`. It fits into 32 bits. */
  readonly threadId: number;
  /** Id of the PID namespace in which `pid` and `threadId` are valid. 0 if the platform has none. */
  readonly pidNamespace: number;
  /** An id that changes when the machine is restarted. Undefined if the platform has no such id. */
  readonly bootId: string | undefined;
  /** The size of the calling thread's old-generation heap. It is at most half of the cgroup's or machine's memory. */
  readonly heapBytes: number;
  /** The memory limit of the cgroup, or else the memory of the machine, in bytes. */
  readonly memoryBytes: number;
  /** Whether a process or thread with this id exists. Without `/proc`, it is true for every worker thread id. */
  isProcessAlive(id: number): boolean;
  /**
   * Whether this is the `threadId` of a running thread of this process. Without `/proc`, only the main thread and
   * the threads of `Threads.spawn` are known.
   */
  isOwnThread(id: number): boolean;
  /**
   * Whether the thread with this `threadId` certainly exists and can run again. Unlike `isProcessAlive`, it is false
   * for a zombie, and for a thread that this process can't check.
   */
  canThreadRun(id: number): boolean;
  /**
   * Returns the user whose socket would get a datagram from `source` to `target`, if any. Only Linux has this method.
   * Neither address may be IPv4-mapped. @throws Error if the system can't tell.
   */
  readonly socketOwner?: ((source: UdpPort, target: UdpPort) => SocketOwner | undefined) | undefined;
  /** Whether a debugger can attach to the process, as with `--inspect`. */
  isDebugged(): boolean;
  /**
   * Calls `callback` when this thread exits: normally, by `process.exit`, or after an uncaught exception. The callback
   * can't wait for anything. The callback is not called if the process is killed by a signal, or if this thread is
   * terminated by another one. `hasFailed` is true if the exit code is not 0.
   *
   * @returns a function that removes the callback.
   */
  onExit(callback: (hasFailed?: boolean) => void): () => void;
  /**
   * Calls `callback` when the event loop of this thread has nothing left to do. If the callback starts more work, the
   * callback is called again when that work is done. This method is absent on platforms where a process does not exit
   * when it runs out of work.
   *
   * @returns a function that removes the callback.
   */
  onBeforeExit?(callback: () => void): () => void;
  /** Starts to measure the calling thread's CPU, sync and garbage collection times. Absent in a simulation. */
  watchThread?(): ThreadWatch;
  /**
   * Runs a function, and interrupts it after about the given CPU time. Each call starts a watchdog thread. An
   * interrupted function runs no `finally` block, and on a busy machine it may be run again. So the function must have
   * no side effects. A simulation uses real time here, because code takes no virtual time.
   *
   * @returns undefined if the function was interrupted.
   */
  runWithTimeout<Result>(limitMs: number, run: () => Result): { readonly result: Result } | undefined;
  /** Returns a cryptographically random int32 (a seeded one in simulation). */
  randomInt32(): number;
  /** Returns the memory that this thread, or one of its ancestor threads, has shared under this name. */
  sharedMemory(name: string): SharedArrayBuffer | undefined;
  /** Shares memory with this thread, and with all threads that it starts from now on. */
  publishSharedMemory(name: string, memory: SharedArrayBuffer): void;
}

/** How a thread has spent its time since it started. */
export interface ThreadTimes {
  /** The thread's CPU time, and the time that it has waited for a CPU. Only Linux reports these times. */
  readonly scheduler: { readonly runningNs: number; readonly runnableNs: number } | undefined;
  /** The total time spent in blocking file syncs. */
  readonly syncingNs: number;
}

export interface ThreadWatch {
  times(): ThreadTimes;
  /**
   * Returns the time spent in garbage collections during a period that started `agoNs` ago and lasted `durationNs`. The
   * result includes a collection only once the event loop has run again after that collection.
   */
  gcNs(agoNs: number, durationNs: number): number;
  close(): void;
}

export type { Scheduler };

/** A named channel for messages within the process. */
export interface DiagnosticChannel {
  /** Whether the channel has subscribers. Check this before creating a message. */
  readonly hasSubscribers: boolean;
  /** Calls the subscribers before it returns, in the order of their subscription. */
  publish(message: unknown): void;
}

/** Publishes events within the process. */
export interface Diagnostics {
  /** Returns the channel of this name. */
  channel(name: string): DiagnosticChannel;
  /** Subscribes to the named channel. @returns a function that unsubscribes. */
  subscribe(name: string, listener: (message: unknown) => void): () => void;
}

/** The read end of a wake pipe, on which one thread waits for wake-up signals. */
export interface WakePipe {
  /** Calls `listener` on the event loop after a wake-up, possibly once for several. Call `listen` only once. */
  listen(listener: () => void): void;
  /** Sets whether listening keeps the process alive; default false. */
  setKeepAlive(keepAlive: boolean): void;
  /** Releases the wake pipe, so another thread can claim it. It is also released when the thread exits. Idempotent. */
  close(): void;
}

/** The end of a wake pipe that any number of threads and processes can write to. */
export interface WakePipeWriter {
  /** Wakes the thread that waits on the pipe. Never blocks or throws, whatever the state of that thread. */
  wake(): void;
  /** Closes the writer. Idempotent. */
  close(): void;
}

/** Why a wait ended. `woken` means a wake pipe signal or a datagram. `event-loop` means pending event loop work. */
export type WaitResult = 'timeout' | 'woken' | 'event-loop';

/** Wakes sleeping threads, even in other processes. A wake pipe has a path, and the permissions of a file. */
export interface WakePipes {
  /** How often sleeping threads check for work anyway, in case a producer was killed before it could wake them. */
  readonly fallbackIntervalMs: number;
  /** Creates a wake pipe. @returns false if the file system does not support one at this path. */
  create(path: string): boolean;
  /**
   * Claims the wake pipe at this path for the calling thread.
   * @returns undefined if another thread has claimed the pipe, if access is denied, or if the path is not a wake pipe.
   */
  claim(path: string): WakePipe | undefined;
  /** Opens a wake pipe for writing. @returns undefined if access is denied, or if the path is not a wake pipe. */
  open(path: string): WakePipeWriter | undefined;
  /** Yields the CPU core to another thread that is waiting for it. */
  yieldCpu(): void;
  /** Blocks until a wake-up or the timeout. Event loop timers do not end the wait. Undefined if threads can't block. */
  readonly wait:
    | ((wakePipe: WakePipe | undefined, timeoutNs: number, ignoresSockets?: boolean) => WaitResult)
    | undefined;
}

/** The length in bytes of the authentication tag of an encrypted message. */
export const AEAD_TAG_LENGTH = 16;

/** AES-256-GCM with one key, for many messages. The nonce is 8 zero bytes and the 32-bit `counter`, big-endian. */
export interface Aead {
  /** Writes `length + AEAD_TAG_LENGTH` bytes to `target` at `at`. Never use a counter twice. */
  encrypt(counter: number, source: Uint8Array, offset: number, length: number, target: Uint8Array, at: number): void;
  /**
   * Decrypts a message, and writes its `length - AEAD_TAG_LENGTH` bytes to the start of `target`.
   *
   * @returns whether the message is authentic. If the message is not authentic, do not read the written bytes.
   */
  decrypt(counter: number, source: Uint8Array, offset: number, length: number, target: Uint8Array): boolean;
  /** Erases the key. Idempotent. */
  close(): void;
}

/** An X25519 key pair. */
export interface KeyPair {
  readonly publicKey: Uint8Array;
  /** Computes the Diffie-Hellman shared secret. @returns undefined if `publicKey` is malformed or of low order. */
  agree(publicKey: Uint8Array): Uint8Array | undefined;
}

/** Cryptographic primitives. Keys are 32 bytes. */
export interface Cryptography {
  /** Whether `aead` can return a faster implementation than the portable one. */
  readonly hasFastAead: boolean;
  /** Returns cryptographically secure random bytes, or seeded ones in a simulation. */
  randomBytes(length: number): Uint8Array;
  sha256(data: Uint8Array): Uint8Array;
  /** HMAC-SHA256. */
  hmac(key: Uint8Array, data: Uint8Array): Uint8Array;
  /** Compares in constant time. */
  isEqual(a: Uint8Array, b: Uint8Array): boolean;
  keyPair(privateKey: Uint8Array): KeyPair;
  /** Like `Aead.encrypt`, for one message with associated data. */
  encrypt(key: Uint8Array, counter: number, associated: Uint8Array, plain: Uint8Array): Uint8Array;
  /** Decrypts one message with associated data. @returns undefined if authentication fails. */
  decrypt(key: Uint8Array, counter: number, associated: Uint8Array, encrypted: Uint8Array): Uint8Array | undefined;
  /** Creates a cipher with a copy of the key. The portable and the fast implementation produce the same bytes. */
  aead(key: Uint8Array, isPortable: boolean): Aead;
}

/** The interfaces to the operating system, for one thread. */
export interface Platform {
  readonly clock: Clock;
  readonly files: Files;
  readonly mapper: FileMapper;
  readonly datagrams: Datagrams;
  readonly dns: Dns;
  readonly threads: Threads;
  readonly host: Host;
  readonly scheduler: Scheduler;
  readonly diagnostics: Diagnostics;
  readonly cryptography: Cryptography;
  /** Undefined if the operating system has no wake pipes. All threads then poll. */
  readonly wakePipes: WakePipes | undefined;
}

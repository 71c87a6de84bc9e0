// SPDX-License-Identifier: Apache-2.0
import type { DatagramOptions, DatagramSocket, NameLookup, Platform } from '../platform/platform.ts';
import { EventLoopUsage } from './run-agent.ts';

type State = DatagramSocket['state'];

/** Sockets, look-ups and syncs whose state is set by the test. */
function fixture(wait?: (timeoutNs: number) => void) {
  const sockets: { state: State; onReadable: (() => void) | undefined }[] = [];
  const files = { pendingSyncCount: 0 };
  const lookups: { state: NameLookup['state'] }[] = [];
  const platform = {
    datagrams: {
      name: 'test',
      wait,
      open: ({ onReadable }: DatagramOptions) => {
        const socket = { state: 'opening' as State, onReadable };
        sockets.push(socket);
        return socket;
      },
      interfaces: () => ['interfaces'],
      bufferLimits: () => 'limits',
    },
    dns: {
      lookup: () => {
        const lookup = { state: 'pending' as NameLookup['state'] };
        lookups.push(lookup);
        return lookup;
      },
    },
    files,
  } as unknown as Platform;
  return { use: new EventLoopUsage(platform), sockets, lookups, files };
}

const OPTIONS = {} as DatagramOptions;

describe('the event loop', () => {
  it('is not needed by agents that wait for nothing', () => {
    expect(fixture().use.isEventLoopNeeded).toBe(false);
  });

  it('is needed while a socket is open or opening', () => {
    const { use, sockets } = fixture();
    const socket = use.platform.datagrams.open(OPTIONS);
    expect(socket).toBe(sockets[0]);
    expect(use.isEventLoopNeeded).toBe(true);
    use.platform.datagrams.open(OPTIONS);
    (sockets[0] as { state: State }).state = 'open';
    (sockets[1] as { state: State }).state = 'failed';
    expect(use.isEventLoopNeeded).toBe(true);
    (sockets[0] as { state: State }).state = 'closed';
    expect(use.isEventLoopNeeded).toBe(false);
    (sockets[0] as { state: State }).state = 'open'; // no longer tracked
    expect(use.isEventLoopNeeded).toBe(false);
  });

  it('is needed while a name is looked up', () => {
    const { use, lookups } = fixture();
    use.platform.dns.lookup('far');
    expect(use.isEventLoopNeeded).toBe(true);
    (lookups[0] as { state: string }).state = 'resolved';
    expect(use.isEventLoopNeeded).toBe(false);
  });

  it('is not needed by sockets of a transport that can block the thread', () => {
    const wait = (): void => undefined;
    const { use, sockets } = fixture(wait);
    expect(use.wait).toBeUndefined();
    use.platform.datagrams.open(OPTIONS);
    (sockets[0] as { state: State }).state = 'open';
    expect(use.isEventLoopNeeded).toBe(false);
    expect(use.wait).toBe(wait);
    (sockets[0] as { state: State }).state = 'closed';
    expect(use.wait).toBeUndefined();
    use.platform.dns.lookup('far');
    expect(use.isEventLoopNeeded).toBe(true);
  });

  it('is needed while a file is synced in the background', () => {
    const { use, files } = fixture();
    files.pendingSyncCount = 1;
    expect(use.isEventLoopNeeded).toBe(true);
    files.pendingSyncCount = 0;
    expect(use.isEventLoopNeeded).toBe(false);
  });

  it('reports a readable socket to the runner and to its opener', () => {
    const { use, sockets } = fixture();
    const calls: string[] = [];
    use.onReadable = () => calls.push('runner');
    use.platform.datagrams.open({ ...OPTIONS, onReadable: () => calls.push('opener') });
    use.platform.datagrams.open(OPTIONS);
    sockets[0]?.onReadable?.();
    sockets[1]?.onReadable?.();
    expect(calls).toEqual(['runner', 'opener', 'runner']);
    expect(use.wait).toBeUndefined();
  });

  it('leaves the other calls of the platform as they are', () => {
    const { use } = fixture();
    expect(use.platform.datagrams.name).toBe('test');
    expect(use.platform.datagrams.interfaces()).toEqual(['interfaces']);
    expect(use.platform.datagrams.bufferLimits()).toBe('limits');
  });
});

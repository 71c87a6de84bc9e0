// SPDX-License-Identifier: Apache-2.0
/**
 * Provides the snapshot that the page shows. It is fetched from the server each second, held during a pause, or opened
 * from a file.
 */
import { useEffect, useState } from 'preact/hooks';
import { removeAddresses } from '../src/snapshot/remove-addresses.ts';
import type { Snapshot } from '../src/snapshot/snapshot.ts';
import { parseSnapshot } from '../src/snapshot/snapshot-schema.ts';

const POLL_MS = 1000;
const FILE_LENGTH_MAX = 128 * 1024 * 1024;

export type Source = ReturnType<typeof useSource>;

export function useSource(flowKey: string) {
  const [serverSnapshot, setServed] = useState<Snapshot>();
  // Keep a snapshot from a file in separate state, so that a late response from the server can't replace that snapshot.
  const [fileSnapshot, setOpened] = useState<Snapshot>();
  const [mode, setMode] = useState<'live' | 'paused' | 'file'>('live');
  const [isOffline, setOffline] = useState(false);
  const [problem, setProblem] = useState('');
  const snapshot = mode === 'file' ? fileSnapshot : serverSnapshot;
  // On pause, fetch one full snapshot, which includes the plots of all streams.
  const path = { live: `live?stream=${encodeURIComponent(flowKey)}`, paused: 'snapshot', file: undefined }[mode];

  useEffect(() => {
    let isCurrent = true;
    const poll = async (): Promise<void> => {
      if (!isCurrent || path === undefined) {
        return;
      }
      if (!document.hidden) {
        const fetched = await download(path);
        if (isCurrent) {
          setOffline(fetched === undefined);
          setServed((last) => fetched ?? last);
        }
      }
      if (mode === 'live') {
        setTimeout(poll, POLL_MS);
      }
    };
    void poll();
    return () => {
      isCurrent = false;
    };
  }, [path, mode]);

  return {
    snapshot,
    mode,
    isOffline: isOffline && mode === 'live',
    problem,
    togglePause(): void {
      setProblem('');
      setMode(mode === 'live' ? 'paused' : 'live');
    },
    async open(file: File): Promise<void> {
      try {
        if (file.size > FILE_LENGTH_MAX) {
          throw new Error('the file is too large');
        }
        setOpened(parseSnapshot(await file.text()));
        setMode('file');
        setProblem('');
      } catch (error) {
        setProblem(`Cannot open ${file.name}: ${(error as Error).message}`);
      }
    },
    async save(hasAddresses: boolean): Promise<void> {
      const fullSnapshot = (mode === 'live' ? await download('snapshot') : undefined) ?? snapshot;
      if (fullSnapshot !== undefined) {
        saveFile(hasAddresses ? fullSnapshot : removeAddresses(fullSnapshot));
      }
    },
  };
}

/** Fetches a snapshot from the server. @returns undefined if the request fails. */
function download(path: string): Promise<Snapshot | undefined> {
  return fetch(path)
    .then((response) => (response.ok ? response.json() : undefined))
    .catch(() => undefined);
}

function saveFile(snapshot: Snapshot): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([JSON.stringify(snapshot)], { type: 'application/json' }));
  link.download = `aeron-view-${new Date(snapshot.timeMs).toISOString().slice(0, 19).replaceAll(':', '-')}.json`;
  link.click();
  URL.revokeObjectURL(link.href);
}

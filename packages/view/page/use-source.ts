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
/** Without a response for this long, the page no longer shows the current state. */
const STALE_AFTER_MS = 4000;
/** This is longer, so that a large response can still arrive through a slow tunnel. */
const RESPONSE_TIMEOUT_MS = 30_000;
const FILE_LENGTH_MAX = 128 * 1024 * 1024;

const NOT_RESPONDING = 'aeron-view is not responding';
const TOKEN_REJECTED = 'aeron-view rejects the token in this URL. Open the URL that it printed when it last started';

export type Source = ReturnType<typeof useSource>;

export function useSource(flowKey: string, hasAllRecordings: boolean) {
  const [serverSnapshot, setServed] = useState<Snapshot>();
  // Keep a snapshot from a file in separate state, so that a late response from the server can't replace that snapshot.
  const [fileSnapshot, setOpened] = useState<Snapshot>();
  const [mode, setMode] = useState<'live' | 'paused' | 'file'>('live');
  const [failure, setFailure] = useState<string>();
  const [isStale, setStale] = useState(false);
  const [problem, setProblem] = useState('');
  const snapshot = mode === 'file' ? fileSnapshot : serverSnapshot;
  const query = new URLSearchParams({ stream: flowKey, recordings: hasAllRecordings ? 'all' : 'latest' });
  // On pause, fetch one full snapshot, which includes the plots of all streams.
  const path = { live: `live?${query}`, paused: 'snapshot', file: undefined }[mode];

  useEffect(() => {
    let isCurrent = true;
    const poll = async (): Promise<void> => {
      if (!isCurrent || path === undefined) {
        return;
      }
      if (!document.hidden) {
        const fetched = await download(path);
        if (isCurrent && typeof fetched === 'string') {
          setFailure(fetched);
        } else if (isCurrent && typeof fetched !== 'string') {
          setFailure(undefined);
          setStale(false);
          setServed(fetched);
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

  useEffect(() => {
    const timer = setTimeout(() => setStale(true), STALE_AFTER_MS);
    return () => clearTimeout(timer);
  }, [serverSnapshot]);

  return {
    snapshot,
    mode,
    /** Why a live page does not show the current state, if it does not. */
    outage: mode === 'live' ? (failure ?? (isStale ? 'Waiting for a response from aeron-view' : undefined)) : undefined,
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
      const fetched = mode === 'live' && !isStale ? await download('snapshot') : undefined;
      const fullSnapshot = typeof fetched === 'object' ? fetched : snapshot;
      if (fullSnapshot !== undefined) {
        saveFile(hasAddresses ? fullSnapshot : removeAddresses(fullSnapshot));
      }
    },
  };
}

/** Fetches a snapshot from the server. @returns the reason if the request fails. */
async function download(path: string): Promise<Snapshot | string> {
  try {
    const response = await fetch(path, { signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS) });
    if (response.ok) {
      return await response.json();
    }
    return response.status === 403
      ? TOKEN_REJECTED
      : `aeron-view failed with the status ${response.status}. See its log`;
  } catch {
    return NOT_RESPONDING;
  }
}

function saveFile(snapshot: Snapshot): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([JSON.stringify(snapshot)], { type: 'application/json' }));
  link.download = `aeron-view-${new Date(snapshot.timeMs).toISOString().slice(0, 19).replaceAll(':', '-')}.json`;
  link.click();
  URL.revokeObjectURL(link.href);
}

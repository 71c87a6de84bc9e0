// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import type { Platform } from '../platform/ports.ts';
import type { MarkFileLayout } from './mark-file-header.ts';
import { MarkFileHeader } from './mark-file-header.ts';

const LIVENESS_TIMEOUT_MS = 10_000;

/**
 * For tools: keeps the owner of a mark file from starting, without changing the file.
 *
 * @returns what unlocks it again; undefined if the owner is running.
 */
export function lockUnusedMarkFile(
  ports: Pick<Platform, 'clock' | 'files' | 'host' | 'mapper'>,
  path: string,
  layoutOf: (content: AtomicBuffer) => MarkFileLayout,
): (() => void) | undefined {
  const { files, mapper, clock, host } = ports;
  if (files.kind(path) !== 'file') {
    return () => undefined;
  }
  const file = files.open(path, 'read-write');
  let isRunning = true;
  try {
    const lock = file.tryLock();
    const mapped = mapper.map(path, { access: 'read-only' });
    const content = new AtomicBuffer(mapped.memory, mapped.memoryOffset, mapped.length);
    const header = new MarkFileHeader(content, layoutOf(content));
    const hasCrashed = lock === 'locked' && header.isLockMarked(host.bootId);
    isRunning = lock === 'busy' || !(hasCrashed || header.isFree(clock.epochMs(), LIVENESS_TIMEOUT_MS));
    mapped.unmap();
  } finally {
    if (isRunning) {
      file.close();
    }
  }
  return isRunning ? undefined : () => file.close();
}

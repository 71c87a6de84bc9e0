// SPDX-License-Identifier: Apache-2.0
/** The segment files of an archive, and its error log. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Aeron } from '@aeron/client';
import { alignFrame, DATA_HEADER_SESSION_ID_OFFSET, FRAME_ALIGNMENT } from '@aeron/codecs/internal';
import { MarkFileHeaderFlyweight } from '@aeron/codecs/internal-archive';
import { AtomicBuffer, distinctErrors, type MappedFile } from '@aeron/core/internal';

const FILE_TIME_RESOLUTION_MS = 20;

/** Our archive stores a checksum in place of each frame's session id. */
function withoutSessionIds(segment: Buffer): Buffer {
  for (let offset = 0; offset + FRAME_ALIGNMENT <= segment.length;) {
    segment.writeInt32LE(0, offset + DATA_HEADER_SESSION_ID_OFFSET);
    offset += Math.max(alignFrame(segment.readInt32LE(offset)), FRAME_ALIGNMENT);
  }
  return segment;
}

export class ObservedDirectory {
  readonly path: string;
  /** First lines of the errors that `newErrors` has found last. */
  lastErrors: string[] = [];
  readonly #hashes = new Map<string, string>();
  readonly #markFile: MappedFile;
  readonly #observationCounts: number[] = [];

  constructor(aeron: Aeron, path: string) {
    this.path = path;
    this.#markFile = aeron.platform.mapper.map(join(path, 'archive-mark.dat'), { access: 'read-only' });
  }

  segments(): string[] {
    return readdirSync(this.path)
      .filter((name) => /\.rec(\.del)?$/.test(name))
      .sort();
  }

  /** Both archives create a segment file first, and give it its length afterwards. */
  isAllocated(name: string): boolean {
    return (statSync(join(this.path, name), { throwIfNoEntry: false })?.size ?? 0) > 0;
  }

  hashOf(name: string): string {
    const path = join(this.path, name);
    const { ctimeMs } = statSync(path);
    const key = `${name} ${ctimeMs}`;
    const hash =
      this.#hashes.get(key) ??
      createHash('sha1')
        .update(withoutSessionIds(readFileSync(path)))
        .digest('hex');
    if (Date.now() > ctimeMs + FILE_TIME_RESOLUTION_MS) {
      this.#hashes.set(key, hash);
    }
    return hash;
  }

  /** @returns WARN or ERROR for each observation since the last call. */
  newErrors(): string[] {
    const buffer = new AtomicBuffer(new Uint8Array(this.#markFile.memory));
    const { headerLength, errorBufferLength } = new MarkFileHeaderFlyweight().wrap(buffer, 0);
    let index = 0;
    this.lastErrors = [];
    for (const { observationCount: count, text } of distinctErrors(buffer.slice(headerLength, errorBufferLength))) {
      for (let seen = this.#observationCounts[index] ?? 0; seen < count; seen++) {
        this.lastErrors.push(text.slice(0, text.indexOf('\n')));
      }
      this.#observationCounts[index++] = count;
    }
    return this.lastErrors.map((text) => (text.includes('WARN') ? 'WARN' : 'ERROR')).sort();
  }

  close(): void {
    this.#markFile.unmap();
  }
}

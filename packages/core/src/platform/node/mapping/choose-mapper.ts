// SPDX-License-Identifier: Apache-2.0
/**
 * Selects the library that memory-maps files: mmap-io if it is installed and can map the range, otherwise koffi. A
 * setting can force either one.
 */

import { AeronError, withFields } from '@aeron/base/internal';
import type { FileMapper, MapOptions, MappedFile } from '../../platform.ts';
import type { FileAccess } from '../native/file-access.ts';
import { nativeMemory } from '../native/native-memory.ts';
import { needsArena } from './arenas.ts';
import { KoffiMapper } from './koffi-mapper.ts';
import { requestedLength } from './mapped-path.ts';
import { loadMmapIo, MMAP_IO_LIMIT, MmapIoMapper } from './mmap-io-mapper.ts';

/** `auto` prefers mmap-io. Each other value selects one provider, with no fallback if it can't map a file. */
export type MappingProvider = 'auto' | 'koffi' | 'mmap-io';

/** Options of `chooseMapper`. */
export interface ChooseMapperOptions {
  readonly provider?: MappingProvider;
  /** Module to load mmap-io from: a package name or an absolute path. */
  readonly mmapIoModule?: string;
}

/** Creates the file mapper. @throws AeronError MAPPING if no provider is usable, or the selected one is not. */
export function chooseMapper(options: ChooseMapperOptions = {}, access?: FileAccess): FileMapper {
  const provider = options.provider ?? 'auto';
  if (provider === 'koffi') {
    return new KoffiMapper(access);
  }
  const mmapIo = loadMmapIo(options.mmapIoModule);
  const native = nativeMemory();
  if (!(mmapIo instanceof Error)) {
    const small = new MmapIoMapper(mmapIo, access);
    return provider === 'mmap-io' || native instanceof Error
      ? small
      : new FallbackMapper(small, new KoffiMapper(access));
  }
  if (provider === 'auto' && !(native instanceof Error)) {
    return new KoffiMapper(access);
  }
  const koffiProblem = native instanceof Error ? `; koffi: ${native.message}` : '';
  const message = withFields`mapping provider is unavailable: provider=${provider}: mmap-io: ${firstLine(mmapIo)}${koffiProblem}`;
  throw new AeronError('MAPPING', message, { cause: mmapIo });
}

function firstLine(error: Error): string {
  return error.message.split('\n', 1)[0] ?? '';
}

/** Uses mmap-io for ranges below its limit. Uses koffi for all other ranges, and for ranges that belong in an arena. */
class FallbackMapper implements FileMapper {
  readonly name: string;
  readonly #mmapIoMapper: FileMapper;
  readonly #koffiMapper: FileMapper;

  constructor(small: FileMapper, koffiMapper: FileMapper) {
    this.name = `${small.name}, ${koffiMapper.name}`;
    this.#mmapIoMapper = small;
    this.#koffiMapper = koffiMapper;
  }

  map(path: string, options: MapOptions): MappedFile {
    const length = requestedLength(path, options) ?? 0;
    const isSmall = length < MMAP_IO_LIMIT && (options.offset ?? 0) < MMAP_IO_LIMIT && !needsArena(length);
    return (isSmall ? this.#mmapIoMapper : this.#koffiMapper).map(path, options);
  }

  create(path: string, length: number, options: { readonly sparse: boolean }): MappedFile {
    return (length < MMAP_IO_LIMIT && !needsArena(length) ? this.#mmapIoMapper : this.#koffiMapper).create(
      path,
      length,
      options,
    );
  }
}

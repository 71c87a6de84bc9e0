// SPDX-License-Identifier: Apache-2.0
/** Loads the payload checksums that the settings name. Each thread loads custom checksum modules separately. */
import { type Checksum, loadChecksum } from '../checksum/checksum.ts';
import type { ArchiveConfig } from './archive-config.ts';

/** The checksum that the recorder stores, and the one that the replayer verifies. */
export type ArchiveChecksums = Readonly<Record<'recorder' | 'replayer', Checksum | undefined>>;

/** Loads the configured checksums, unless the `checksum` option overrides both. @throws ConfigurationError. */
export async function loadChecksums(config: ArchiveConfig, override?: Checksum): Promise<ArchiveChecksums> {
  if (override !== undefined) {
    const checksum = await loadChecksum('checksum', override);
    return { recorder: checksum, replayer: checksum };
  }
  const load = (property: string, name: string | undefined) => (name ? loadChecksum(property, name) : undefined);
  return {
    recorder: await load('aeron.archive.record.checksum', config.recordChecksum),
    replayer: await load('aeron.archive.replay.checksum', config.replayChecksum),
  };
}

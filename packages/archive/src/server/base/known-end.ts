// SPDX-License-Identifier: Apache-2.0
/** Startup stops a killed recording at its first corrupt frame. A reader must not take that for the real end. */
import { withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import type { Catalog } from '../../storage/catalog.ts';
import { corruptionText } from '../../storage/commit-file.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';

/** @throws ArchiveError GENERIC if corruption hides where the recording ended. */
export function requireKnownEnd(catalog: Catalog, { recordingId, stopPosition }: RecordingDescriptor): void {
  const corruption = catalog.commitRecords.get(recordingId)?.corruption;
  // A replay finds an earlier corrupt frame by itself.
  if (corruption?.end === 'unknown' && corruption.position >= stopPosition) {
    const advice = 'To read the intact part, end the replay at that position';
    throw new ArchiveError('GENERIC', withFields`${corruptionText(recordingId, corruption)}. ${advice}`);
  }
}

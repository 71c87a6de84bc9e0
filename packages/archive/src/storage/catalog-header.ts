// SPDX-License-Identifier: Apache-2.0
/** The header of the catalog file. */
import { CatalogHeaderFlyweight } from '@aeron/codecs/archive';
import { formatVersion, majorVersion } from '@aeron/codecs/internal';
import { ArchiveError } from '../errors/archive-error.ts';
import type { CatalogFile } from './catalog-file.ts';
import { ARCHIVE_FILES_VERSION, CATALOG_HEADER_LENGTH, ENTRY_ALIGNMENT, MAX_RECORDING_ID } from './catalog-layout.ts';

const flyweight = new CatalogHeaderFlyweight();

/** Valid until the next call. */
export function headerOf(file: CatalogFile): CatalogHeaderFlyweight {
  return flyweight.wrapWithoutHeader(file.content, 0);
}

/**
 * Writes the header of a new catalog, or checks the one that is there.
 *
 * @param isOwnVersion whether other files show that the directory has our version. Then another header is damage.
 * @throws ArchiveError if an incompatible version wrote it.
 */
export function initialiseHeader(file: CatalogFile, isOwnVersion: boolean): void {
  const { version, length, alignment, nextRecordingId } = headerOf(file);
  const isCompatible = majorVersion(version) === majorVersion(ARCHIVE_FILES_VERSION) && alignment > 0;
  const hasValidId = nextRecordingId >= 0 && nextRecordingId < MAX_RECORDING_ID / 2;
  const isUsual = isCompatible && hasValidId && alignment === ENTRY_ALIGNMENT && length === CATALOG_HEADER_LENGTH;
  if (version === 0 || (isOwnVersion && !isUsual)) {
    file.change(0, CATALOG_HEADER_LENGTH, () => {
      headerOf(file).set({
        version: ARCHIVE_FILES_VERSION,
        length: CATALOG_HEADER_LENGTH,
        nextRecordingId: hasValidId ? nextRecordingId : 0,
        alignment: ENTRY_ALIGNMENT,
      });
    });
  } else if (!isCompatible) {
    throw new ArchiveError('GENERIC', `incompatible catalog file version: ${formatVersion(version)}`);
  }
}

// SPDX-License-Identifier: Apache-2.0
/** `errors`: prints the error log of the archive, and that of its media driver. */
import { CncFile, cncFilePath } from '@aeron/codecs/internal';
import { formatErrorLog } from '@aeron/core/internal';
import { readOwner } from './archive-owner.ts';
import type { ArchiveToolCall } from './tool-call.ts';

/** @throws AeronError if the media driver has left no file. The archive's errors are printed nevertheless. */
export function printErrors(call: ArchiveToolCall): void {
  const { header, errorLog } = readOwner(call);
  call.print('Archive error log:');
  call.print(formatErrorLog(errorLog).text);
  call.print(`Aeron driver error log (directory: ${header.aeronDirectory}):`);
  const file = call.ports.mapper.map(cncFilePath(header.aeronDirectory), { access: 'read-only' });
  try {
    call.print(formatErrorLog(new CncFile(file).errorLog).text);
  } finally {
    file.unmap();
  }
}

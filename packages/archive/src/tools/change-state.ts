// SPDX-License-Identifier: Apache-2.0
/** The commands `mark-invalid`, which hides a recording from clients, and `mark-valid`, which unhides it. */
import { RecordingState } from '@aeron/codecs/internal-archive';
import { checkArgument, Expect, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../common/archive-error.ts';
import { changeCatalog } from './catalog-view.ts';
import { stateName } from './describe.ts';
import { type ArchiveToolContext, checkToolContext, unknownRecording, withArchiveStopped } from './tool-context.ts';

/**
 * Sets the state of a recording. It does nothing if the recording already has that state.
 * @throws ArchiveError if there is no such recording, or it was deleted.
 */
export async function changeState(
  context: ArchiveToolContext,
  recordingId: number,
  target: 'VALID' | 'INVALID',
): Promise<void> {
  checkToolContext(context);
  checkArgument('recordingId', recordingId, Expect.nonNegativeInteger);
  checkArgument('target', target, Expect.oneOf('VALID', 'INVALID'));
  return await withArchiveStopped(context, () =>
    changeCatalog(context, (catalog) => {
      const state = catalog.describe(recordingId)?.state;
      if (state === undefined) {
        throw new ArchiveError('UNKNOWN_RECORDING', unknownRecording(recordingId));
      }
      if (state === RecordingState.DELETED) {
        const transition = `state transition ${stateName(state)} -> ${target} is not allowed`;
        throw new ArchiveError('GENERIC', withFields`(recordingId=${recordingId}) ${transition}`);
      }
      if (state !== RecordingState[target]) {
        catalog.update(recordingId, { state: RecordingState[target] });
        context.print(`(recordingId=${recordingId}) changed state to ${target}`, { recordingId, state: target });
      }
    }),
  );
}

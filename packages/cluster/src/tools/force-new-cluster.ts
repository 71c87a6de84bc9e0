// SPDX-License-Identifier: Apache-2.0
/**
 * `force-new-cluster`: after a majority of the members is lost, makes this member the sole member of a new incarnation.
 * See docs/internals/recovery.md#incarnations.
 */
import { EXIT_SUCCESS } from '@aeron/core/internal';
import { votersOf } from '../consensus/configuration.ts';
import { incarnationText, NO_INCARNATION } from '../consensus/plan-rejoin.ts';
import { REMEDIES, remedyText } from '../consensus/refusals.ts';
import { MemberFiles } from '../files/member-files.ts';
import { type MemberRecord, readNewestCopy } from '../files/member-record.ts';
import { forgetRemoval } from '../files/removal-marker.ts';
import { whileStopped } from './mark-files.ts';
import { describeIncarnation, incarnationOfOne, type NewIncarnation, prepareIncarnation } from './new-incarnation.ts';
import { type ClusterToolCall, fail } from './tool-call.ts';

export function forceNewCluster(call: ClusterToolCall): Promise<number> {
  return whileStopped(call, () => {
    const { directory, platform, print, settings } = call;
    const newest = readNewestCopy(platform.files, directory);
    if (newest === undefined) {
      return fail(
        call,
        `nothing was changed, because the directory has no intact record of a member: path=${directory}`,
      );
    }
    if (settings.isDryRun) {
      return force(call, newest, () => undefined);
    }
    const files = new MemberFiles(platform, directory, { canRepair: false, onError: (error) => print(error.message) });
    try {
      return force(call, files.record, (incarnation) => {
        forgetRemoval(platform.files, directory);
        prepareIncarnation(call, files, incarnation);
      });
    } finally {
      files.close();
    }
  });
}

function force(call: ClusterToolCall, record: MemberRecord, store: (incarnation: NewIncarnation) => void): number {
  const { commitPosition, configuration, incarnationId = NO_INCARNATION, repairCause, latestTermId, memberId } = record;
  const own = configuration?.members.find(({ id }) => id === memberId);
  const advice = 'Choose another member, or restore a backup';
  if (configuration === undefined || own === undefined || latestTermId < 0) {
    return fail(call, `nothing was changed, because no member has run with a log in this directory. ${advice}`);
  }
  if (repairCause !== undefined && repairCause.kind !== 'OUTDATED') {
    return fail(
      call,
      `nothing was changed, because this member needs a repair: ${repairCause.reason}. ${advice}. ${remedyText('SALVAGE', call.directory)}`,
    );
  }
  if (votersOf(configuration, own.id).otherIds.length === 0 && record.stranger === undefined) {
    call.print(`nothing was changed, because member ${own.id} is the only voter already, and needs no other to start`);
    return EXIT_SUCCESS;
  }
  const incarnation = incarnationOfOne(call, { ...record, configuration }, commitPosition);
  store(incarnation);
  const details = `leadershipTermId=${latestTermId} commitPosition=${commitPosition} incarnationId=${incarnationText(incarnationId)}`;
  call.print(`Member ${own.id} has all that was committed up to: ${details}`);
  if (record.isRejoining) {
    call.print('This member was still catching up after a repair or after it had joined, so it may be far behind.');
  }
  describeIncarnation(call, incarnation);
  call.print(
    call.settings.isDryRun
      ? 'This was a dry run: nothing was changed.'
      : `Member ${own.id} is now the only member of a new cluster. Start it, and then each other member in turn. ${REMEDIES.JOIN}`,
  );
  return EXIT_SUCCESS;
}

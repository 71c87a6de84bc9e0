// SPDX-License-Identifier: Apache-2.0
/** `force-new-cluster`: after the loss of a majority, makes this member the only one of a new history. See ADR 181. */
import { votersOf } from '../consensus/configuration.ts';
import { historyText, NO_HISTORY } from '../consensus/plan-rejoin.ts';
import type { StoredMembership } from '../files/member-configuration.ts';
import { forgetRemoval } from '../files/member-configuration.ts';
import { MemberFiles } from '../files/member-files.ts';
import { type MemberRecord, randomId, readCopies } from '../files/member-record.ts';
import { whileStopped } from './mark-files.ts';
import { type ClusterToolCall, fail, SUCCESS } from './tool-call.ts';

export function forceNewCluster(call: ClusterToolCall, args: readonly string[]): number | Promise<number> {
  // A dry run that was given as an argument must not turn into a real one.
  if (args.length > 0) {
    return fail(call, `the command takes no arguments: ${args.join(' ')}`);
  }
  return whileStopped(call, () => {
    const { directory, platform, print, settings } = call;
    const [newest] = readCopies(platform.files, directory)
      .filter((copy) => copy !== undefined)
      .sort((a, b) => b.generation - a.generation || b.commitPosition - a.commitPosition);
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
      return force(call, files.record, (changes) => {
        forgetRemoval(platform.files, directory);
        files.change(changes);
      });
    } finally {
      files.close();
    }
  });
}

function force(call: ClusterToolCall, record: MemberRecord, store: MemberFiles['change']): number {
  const { configuration, repairCause, latestTermId, memberId, vote } = record;
  const own = configuration?.members.find(({ id }) => id === memberId);
  const advice = 'Choose another member, or restore a backup';
  if (configuration === undefined || own === undefined || latestTermId < 0) {
    return fail(call, `nothing was changed, because this member has never had a log. ${advice}`);
  }
  if (repairCause !== undefined && repairCause.kind !== 'OUTDATED') {
    return fail(call, `nothing was changed, because this member needs a repair: ${repairCause.reason}. ${advice}`);
  }
  if (votersOf(configuration, own.id).otherIds.length === 0) {
    call.print(`nothing was changed, because member ${own.id} is the only voter already, and needs no other to start`);
    return SUCCESS;
  }
  const historyId = randomId(call.platform.host);
  const termId = Math.max(vote.candidateTermId, latestTermId, configuration.termId);
  const members = [{ ...own, role: 'voter' as const }];
  store({
    historyId,
    configuration: { ...configuration, termId, changeTermId: termId, members },
    isRestored: undefined,
    isRejoining: false,
    repairCause: undefined,
  });
  describeLoss(call, record, { memberId: own.id, configuration });
  call.print(
    call.settings.isDryRun
      ? 'This was a dry run: nothing was changed.'
      : `Member ${own.id} is now the only member of a new cluster: historyId=${historyText(historyId)}. Start it, and let others join it with empty directories.`,
  );
  return SUCCESS;
}

function describeLoss({ print }: ClusterToolCall, record: MemberRecord, membership: StoredMembership): void {
  const { commitPosition, historyId = NO_HISTORY, isRejoining, latestTermId } = record;
  const { configuration, memberId } = membership;
  const otherIds = configuration.members.map(({ id }) => id).filter((id) => id !== memberId);
  const facts = `leadershipTermId=${latestTermId} commitPosition=${commitPosition} historyId=${historyText(historyId)}`;
  print(`Member ${memberId} has all that was committed up to: ${facts}`);
  print('Calls that were answered after that position may be lost. Calls that were never answered may take effect.');
  if (isRejoining) {
    print('This member was still catching up after a repair or after it had joined, so it may be far behind.');
  }
  print('Consumers that have read lost events get HISTORY_CHANGED.');
  print(
    `The new cluster refuses these members. Keep them stopped, or they may serve the old one: memberIds=${otherIds}`,
  );
}

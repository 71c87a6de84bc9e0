// SPDX-License-Identifier: Apache-2.0
/** The message in which a member sends its configuration to other members and to backups. */
import type { MemberConfigurationFields } from '@aeron/codecs/internal-cluster';
import { AeronError, type MessageText, toError, withFields } from '@aeron/core/internal';
import { type ClusterMember, memberFromEndpoints } from '../config/cluster-members.ts';
import type { MemberConfiguration, StoredMembership } from '../consensus/addresses.ts';
import { MEMBER_ROLES } from '../consensus/configuration.ts';
import { NULL_VALUE } from '../consensus/messages.ts';

export function configurationMessage(
  { configuration, memberId }: StoredMembership,
  isCommitted: boolean,
  isResponse: boolean,
): MemberConfigurationFields {
  const members = configuration.members.map((member) => ({ ...member, role: MEMBER_ROLES.indexOf(member.role) }));
  return { ...configuration, memberId, isCommitted, isResponse, joinId: NULL_VALUE, members };
}

/** Returns the member that sent the message. @param message a message that `decodeConfiguration` accepted. */
export function senderOf({ memberId, members }: MemberConfigurationFields): ClusterMember {
  return memberFromEndpoints(members.find(({ id }) => id === memberId) as (typeof members)[number]);
}

/** @throws AeronError INVALID_MESSAGE. */
export function decodeConfiguration(message: MemberConfigurationFields): MemberConfiguration {
  const { changeTermId, memberId, nextMemberId, termId } = message;
  const invalidMessageError = (problem: MessageText): Error =>
    new AeronError('INVALID_MESSAGE', withFields`invalid configuration from member ${memberId}: ${problem}`);
  if (!Number.isSafeInteger(termId + 1) || changeTermId < NULL_VALUE || changeTermId > termId) {
    throw invalidMessageError(withFields`termId=${termId} changeTermId=${changeTermId}`);
  }
  const members = message.members.map(({ endpoints, id, moveCount, role: code }, index) => {
    const role = MEMBER_ROLES[code];
    if (role === undefined || moveCount < 0 || id >= nextMemberId || id <= (message.members[index - 1]?.id ?? -1)) {
      throw invalidMessageError(withFields`id=${id} role=${code} moveCount=${moveCount} nextMemberId=${nextMemberId}`);
    }
    try {
      memberFromEndpoints({ id, endpoints });
    } catch (error) {
      throw invalidMessageError(toError(error).message);
    }
    return { id, role, endpoints, moveCount };
  });
  if (!members.some(({ id }) => id === memberId) || !members.some(({ role }) => role === 'voter')) {
    throw invalidMessageError('it does not include its sender, or has no voter');
  }
  return { termId, changeTermId, nextMemberId, members };
}

// SPDX-License-Identifier: Apache-2.0
/**
 * A member without an id first asks a running cluster to add it. See docs/internals/consensus.md#membership-changes.
 */
import { type Aeron, FragmentAssembler, type Subscription } from '@aeron/client';
import { pollUntil } from '@aeron/client/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import { CLUSTER_SCHEMA, ClusterTimeUnit } from '@aeron/codecs/internal-cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import {
  AeronError,
  type ErrorHandler,
  type MarkFile,
  type MessageText,
  toError,
  withFields,
} from '@aeron/core/internal';
import { addressOf, formatEndpoints } from '../../config/cluster-members.ts';
import { findByEndpoint, type StoredMembership, withNewAddress } from '../../consensus/addresses.ts';
import { FIXES } from '../../consensus/start-rejections.ts';
import { withSecurity } from '../../protocol/client-security.ts';
import { decodeConfiguration, senderOf } from '../../protocol/configuration-message.ts';
import { MessageWriter } from '../../protocol/message-writer.ts';
import type { ConsensusModulePlan } from '../base/consensus-module-options.ts';
import { RetriedPublication } from './member-links.ts';
import { ClusterTrailer, hasTrailer, OTHER_CONFIGURATION } from './peer-gate.ts';

const FRAGMENT_LIMIT = 10;
const RETRY_INTERVAL_NS = 100_000_000;
const WAIT_WARNING_DELAY_NS = 5e9;

interface JoinDependencies {
  readonly aeron: Aeron;
  readonly consensusSubscription: Subscription;
  readonly markFile: MarkFile;
  readonly onError: ErrorHandler;
}

/**
 * Asks the cluster to add this member. It waits without a timeout, because the cluster may start later. If the cluster
 * already knows the member's address, the member gets its old id.
 *
 * @throws AeronError CLUSTER if the cluster rejects the request. If the signal aborts, its reason is thrown.
 */
export async function joinCluster(
  plan: ConsensusModulePlan,
  dependencies: JoinDependencies,
): Promise<StoredMembership> {
  const { config, logger, platform, signal } = plan;
  const { aeron, markFile, onError } = dependencies;
  const request = { ...config, timeUnit: ClusterTimeUnit[config.timeUnit], endpoints: formatEndpoints(config.member) };
  const { clusterId, appVersion, timeUnit, serviceCount, isStandby, endpoints } = request;
  const writer = new MessageWriter();
  const publications = config.join.map((endpoint) => {
    const uri = ChannelUri.parse(config.ingressChannel.startsWith('aeron:udp') ? config.ingressChannel : 'aeron:udp');
    uri.put('endpoint', endpoint);
    uri.put('term-length', '64k');
    return new RetriedPublication(
      { aeron, onError },
      withSecurity(aeron, uri.toString(), 'clients'),
      config.ingressStreamId,
    );
  });
  const joinId = platform.host.randomInt32() >>> 1;
  const readResponse = createJoinResponsePoller(plan, dependencies, joinId);
  let retryAtNs = platform.clock.nanoTime();
  let waitWarningAtNs = retryAtNs + WAIT_WARNING_DELAY_NS;
  const step = (): StoredMembership | undefined => {
    const nowNs = platform.clock.nanoTime();
    if (aeron.isClosed) {
      throw new AeronError(
        'CLOSED',
        withFields`this member lost its media driver connection: aeron.dir=${aeron.aeronDirectory}`,
      );
    }
    if (nowNs >= retryAtNs) {
      retryAtNs = nowNs + RETRY_INTERVAL_NS;
      markFile.updateActivity(platform.clock.epochMs());
      for (const each of publications) {
        each.poll(nowNs);
        writer.send(each.publication, 'MemberJoinRequest', {
          clusterId,
          appVersion,
          timeUnit,
          serviceCount,
          isStandby,
          joinId,
          ...plan.policy,
          endpoints,
        });
      }
    }
    if (nowNs >= waitWarningAtNs) {
      waitWarningAtNs = Number.POSITIVE_INFINITY;
      const advice =
        "Check that the cluster has a leader, that the leader does not run Java Aeron, and that it can reach this address. If the cluster uses keys, it must also trust this member's key";
      logger.log(
        'WAITING_FOR_MEMBERS',
        withFields`the new member is waiting for the cluster: join=${config.join} address=${addressOf(config.member)}. ${advice}`,
      );
    }
    return readResponse();
  };
  try {
    return await pollUntil(aeron, { platform, agentInvoker: undefined }, step, signal);
  } finally {
    for (const each of aeron.isClosed ? [] : publications) {
      each.close();
    }
  }
}

/** Returns a function that polls for the response to the join request. It throws if the request was rejected. */
function createJoinResponsePoller(
  { config, platform, policy }: ConsensusModulePlan,
  { consensusSubscription, onError }: JoinDependencies,
  joinId: number,
) {
  let membership: StoredMembership | undefined;
  let rejection: MessageText | undefined;
  let unlistedSenderWarningAtNs = platform.clock.nanoTime() + WAIT_WARNING_DELAY_NS;
  const trailer = new ClusterTrailer(config, policy);
  const router = new SbeRouter<typeof CLUSTER_SCHEMA.messages, boolean>(CLUSTER_SCHEMA, {
    MemberResponse: ({ text }) => {
      rejection = text;
    },
    MemberConfiguration: (message, isCompatible) => {
      const fields = message.toObject();
      const configuration = decodeConfiguration(fields);
      const sender = senderOf(fields);
      // Accept a response to this join request from any sender. Accept an unsolicited configuration, which members send
      // during an election, only from a sender listed in `join`.
      if (fields.joinId !== joinId && !config.join.includes(sender.ingressEndpoint)) {
        if (platform.clock.nanoTime() >= unlistedSenderWarningAtNs) {
          unlistedSenderWarningAtNs = Number.POSITIVE_INFINITY;
          const details = withFields`address=${addressOf(sender)} join=${config.join}`;
          const problem = withFields`the new member is waiting for the cluster, and ignores a member that is not listed in aeron.cluster.join: ${details}`;
          onError(new AeronError('JOIN_UNKNOWN_MEMBER', withFields`${problem}. ${FIXES.UPDATE_JOIN}`));
        }
        return;
      }
      const localMemberEntry = findByEndpoint(configuration.members, config.member);
      // The assigned id is final only once the configuration is committed. A voter got its id in an earlier, committed
      // change.
      if (
        isCompatible &&
        localMemberEntry !== undefined &&
        (message.isCommitted || localMemberEntry.role === 'voter')
      ) {
        // A member that is set up as a standby rejects the role of learner, because a learner becomes a voter
        // automatically. It accepts the role of voter, because it may have been promoted on purpose.
        if (config.isStandby && localMemberEntry.role === 'learner') {
          const advice = 'Remove this member, and add it again as a standby, or unset aeron.cluster.standby';
          rejection = withFields`it is configured as a standby, but was added as a voting member: memberId=${localMemberEntry.id}. ${advice}`;
        } else {
          membership = {
            memberId: localMemberEntry.id,
            configuration: withNewAddress(configuration, { ...config.member, id: localMemberEntry.id }),
          };
        }
      }
    },
  });
  const { onFragment } = new FragmentAssembler((buffer, offset, length) => {
    try {
      if (hasTrailer(buffer, offset, length)) {
        router.route(
          buffer,
          offset,
          length,
          (trailer.difference(buffer, offset, length) ?? OTHER_CONFIGURATION) === OTHER_CONFIGURATION,
        );
      }
    } catch (error) {
      onError(toError(error));
    }
  });
  return (): StoredMembership | undefined => {
    consensusSubscription.poll(onFragment, FRAGMENT_LIMIT);
    if (membership === undefined && rejection !== undefined) {
      throw new AeronError('CLUSTER', withFields`the cluster rejected this member's join request: ${rejection}`, {
        category: 'FATAL',
      });
    }
    return membership;
  };
}

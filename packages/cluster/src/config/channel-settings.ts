// SPDX-License-Identifier: Apache-2.0
/** The channel and endpoint settings of a member. */
import { boolean, choice, integer, list, settingsTable, text } from '@aeron/core/internal';

export const channelSettings = settingsTable(
  {
    clusterMembers: text({
      property: 'aeron.cluster.members',
      isBasic: true,
      doc:
        'The members that bootstrap the cluster, separated by `|`. A member rejects a peer with a different list. After a membership change, a member uses only its own entry from this list. Each entry has the form ' +
        '`id,ingress,consensus,log,catchup,archive`, with host:port endpoints. An archive response endpoint and an egress response ' +
        'endpoint may follow.',
    }),
    membersCheck: choice(['endpoints', 'ids'], {
      property: 'aeron.cluster.members.check',
      default: 'endpoints',
      doc: 'How strictly this member compares its member list with those of its peers. The ids must match, and so must the consensus endpoints, unless either member sets `ids`. Use `ids` while you change the address of a Java member. A leader that sets `ids` rejects membership changes.',
    }),
    memberEndpoints: text({
      property: 'aeron.cluster.member.endpoints',
      default: '',
      doc: 'The endpoints of this member, written like an entry of clusterMembers without the leading id. If clusterMembers is set too, the two must match.',
    }),
    join: list({
      property: 'aeron.cluster.join',
      isBasic: true,
      default: '',
      doc: 'Ingress endpoints of existing members, through which a member with an empty directory joins a running cluster, and gets its id.',
    }),
    isStandby: boolean({
      property: 'aeron.cluster.standby',
      isBasic: true,
      default: false,
      doc: 'Whether a joining member remains a standby, which follows the log and does not vote. Otherwise it votes as soon as it has caught up.',
    }),
    ingressChannel: text({
      property: 'aeron.cluster.ingress.channel',
      default: 'aeron:udp',
      doc: "Channel on which clients send to the cluster. If the channel has no endpoint, the member's ingress endpoint is used.",
    }),
    ingressStreamId: integer({
      property: 'aeron.cluster.ingress.stream.id',
      default: 101,
      doc: 'Stream id on which clients send to the cluster.',
    }),
    isIpcIngressAllowed: boolean({
      property: 'aeron.cluster.ingress.ipc.allowed',
      default: false,
      doc: "Whether clients that use the leader's media driver may send over IPC.",
    }),
    egressChannel: text({
      property: 'aeron.cluster.egress.channel',
      doc: 'Channel parameters that override those in the response channels of clients, such as the interface to send from.',
    }),
    replyEndpoint: text({
      property: 'aeron.cluster.reply.endpoint',
      check: (endpoint) => (/^([^|,\s]+:[1-9]\d*)?$/.test(endpoint) ? undefined : 'expected host:port'),
      doc:
        'The `host:port` from which this member responds to clients behind NAT, which set `replyEndpoints`. This setting does not work with the Java or C media driver. ' +
        "A typed service uses the member's address by default. Unset or empty: the member sends to each client's egress endpoint.",
    }),
    consensusChannel: text({
      property: 'aeron.cluster.consensus.channel',
      default: 'aeron:udp?term-length=64k',
      doc: 'Channel for consensus messages between members. Endpoints come from clusterMembers.',
    }),
    consensusStreamId: integer({
      property: 'aeron.cluster.consensus.stream.id',
      default: 108,
      doc: 'Stream id of consensus messages between members.',
    }),
    logChannel: text({
      property: 'aeron.cluster.log.channel',
      doc:
        'Channel on which the leader sends the log. If the channel has no endpoint, the leader sends to the log endpoint of each member. ' +
        "Unset: `aeron:udp?term-length=16m`. A cluster that bootstraps with Java members uses Java Aeron's default of `64m`.",
    }),
    logStreamId: integer({ property: 'aeron.cluster.log.stream.id', default: 100, doc: 'Stream id of the log.' }),
    followerCatchupChannel: text({
      property: 'aeron.cluster.follower.catchup.channel',
      default: 'aeron:udp',
      doc: 'Channel on which the leader replays the log to a member that is catching up.',
    }),
    replicationChannel: text({
      property: 'aeron.cluster.replication.channel',
      doc: 'Channel on which the archive receives recordings replicated from other members. Unset: an ephemeral port on the host of the archive endpoint.',
    }),
    leaderArchiveControlChannel: text({
      property: 'aeron.cluster.leader.archive.control.channel',
      default: 'aeron:udp?term-length=64k',
      doc: "Control channel to the leader's archive. Its endpoint comes from clusterMembers.",
    }),
    enableControlOnConsensusChannel: boolean({
      property: 'aeron.cluster.consensus.control.enable',
      default: true,
      doc: "Whether messages to other members are sent from the local address of this member's consensus endpoint.",
    }),
    enableControlOnLogControl: boolean({
      property: 'aeron.cluster.log.control.enable',
      default: true,
      doc: "Whether the log is sent from the local address of this member's log endpoint.",
    }),
    replayChannel: text({
      property: 'aeron.cluster.replay.channel',
      default: 'aeron:ipc',
      doc: 'Channel on which the archive replays log and snapshots to this member.',
    }),
    replayStreamId: integer({
      property: 'aeron.cluster.replay.stream.id',
      default: 103,
      doc: 'Stream id of log and snapshot replays.',
    }),
    controlChannel: text({
      property: 'aeron.cluster.control.channel',
      default: 'aeron:ipc?term-length=128k',
      doc: 'Channel between consensus module and services.',
    }),
    serviceStreamId: integer({
      property: 'aeron.cluster.service.stream.id',
      default: 104,
      doc: 'Stream id of messages from the consensus module to the services.',
    }),
    consensusModuleStreamId: integer({
      property: 'aeron.cluster.consensus.module.stream.id',
      default: 105,
      doc: 'Stream id of messages from the services to the consensus module.',
    }),
    snapshotChannel: text({
      property: 'aeron.cluster.snapshot.channel',
      default: 'aeron:ipc?alias=snapshot',
      doc: 'Channel on which the consensus module writes its snapshots to the archive. Without a term length, one is chosen to fit.',
    }),
    snapshotStreamId: integer({
      property: 'aeron.cluster.snapshot.stream.id',
      default: 107,
      doc: 'Stream id of snapshot recordings.',
    }),
    archiveControlChannel: text({
      property: 'aeron.archive.local.control.channel',
      default: 'aeron:ipc?term-length=64k',
      doc: "IPC control channel of this member's archive.",
    }),
    archiveControlStreamId: integer({
      property: 'aeron.archive.local.control.stream.id',
      default: 10,
      doc: "Stream id on the control channel of this member's archive.",
    }),
    leaderArchiveControlStreamId: integer({
      property: 'aeron.archive.control.stream.id',
      default: 10,
      doc: "Stream id on the control channels of other members' archives.",
    }),
  },
  'Channels',
);

// SPDX-License-Identifier: Apache-2.0

import { widenStrings } from './widen-strings.ts';

/**
 * The codes of warnings, and of the reasons why a member is not ready. Each row is the condition under which its code
 * may be reported. A message must claim no more than that, and must word any other cause as possible. See
 * docs/internals/testing.md#testing-advice.
 *
 * These rows are apart from `ERROR_CODES`, so that a bundle for browsers does not carry their texts.
 */
export const WARNING_CODES = /* @__PURE__ */ widenStrings({
  // Any client.
  NOT_DELIVERED: 'A connected receiver has not confirmed the last messages of a stream. It may not have them.',
  CLUSTER_UNREACHABLE: 'A client has lost the cluster. The message has the cause. It is reported once for each outage.',
  CLUSTER_REACHABLE: 'The outage that CLUSTER_UNREACHABLE has reported is over.',
  LIMIT_REACHED: 'A peer has asked for more than it may have. The message names the limit, the peer and the setting.',

  // The start and the end of any component.
  SETTING_NOT_APPLIED: 'A setting or a default has no effect, or another value is used. The message says why.',
  THREAD_MODULE_MISSING: 'A bundle lacks the module of a thread, so its work runs in the event loop.',
  DIRECTORY_EXISTS: 'The directory of a driver existed at its start, and `aeron.dir.warn.if.exists` is set.',
  PREVIOUS_RUN_ERRORS: 'The last run in this directory has logged errors.',
  CLEANUP_FAILED: 'A driver that ends could not finish a step. The message names it.',
  LOG_DROPPED: 'Log records were lost, because the output was full or closed, or the logger threw or was blocked.',
  ERROR_LOG_UNAVAILABLE: 'An error could not be recorded in the error log, which is full or closed.',
  WEAK_DURABILITY:
    'The archive is not known to sync and verify the recordings of a cluster, or a majority is not known to have recorded a new `minReaderVersion`.',
  PUBLIC_WITHOUT_KEYS: 'A driver without keys listens on a public address.',

  // The media driver.
  LARGE_DATAGRAMS_DROPPED: 'A long datagram was lost again and again, while short ones arrived.',
  SUBSCRIBER_BLOCKING: 'A subscriber has not read for 30 s, and its window is at least three quarters full.',
  MULTICAST_INTERFACE: 'The interface of a multicast channel has gone, or is back.',
  IMAGE_REJECTED: 'A receiver has rejected a stream of this driver.',
  NAME_UNRESOLVED: 'The last lookup of a host name has failed.',
  NAME_SERVER_SLOW: 'The lookup of a host name has not ended after 2 s.',
  SEND_FAILED: 'The operating system has refused to send a datagram.',

  // Transport security.
  SECURITY:
    'Transport security has refused a peer or a channel, or a key file has a problem. The message says what to do.',
  SECURITY_PLAINTEXT_PEER: 'An unencrypted datagram has reached a channel with security.',
  SECURITY_ENCRYPTED_PEER: 'An encrypted datagram has reached a channel without security.',
  SECURITY_KEY_MISMATCH: 'Handshakes keep arriving from an address, and none is for the key of this driver.',
  SECURITY_UNKNOWN_KEY: 'A peer has a key that the peers file of this driver does not list.',
  SECURITY_REJECTED: 'The peers file does not allow the key of a peer on this channel, or from this address.',
  SECURITY_MISDIRECTED: 'A handshake names an address or a port that this driver does not know as its own.',
  SECURITY_NO_RESPONSE: 'A peer has not answered handshakes for a while. The cause is not known yet.',
  SECURITY_NEWER_PEER: 'A handshake has the format of a newer release.',
  SECURITY_SEND_FAILED: 'The operating system has refused to send a handshake or a keepalive.',

  // The archive and its client.
  ARCHIVE_REACHABLE: 'The outage that ARCHIVE_DISCONNECTED has reported is over.',
  READER_AHEAD: 'A reader is beyond the end of its recording, and waits for the publisher to extend it.',
  RECORDING_INTERRUPTED:
    'The recording of a publication with `resume` has ended, or the archive has failed to confirm it. Offers wait.',
  LIVE_NOT_JOINED:
    'A reader has caught up with a recording, but its live channel has not delivered the recorded stream.',
  NO_FILE_LOCKS: 'The file system that holds the checkpoint of a consumer does not support locks.',
  REQUEST_REJECTED: 'A server has refused a request that was invalid or not allowed. It goes on serving.',
  CONTROL_SESSION_CLOSED: 'An archive has ended a session that its client had not closed.',
  RETENTION_DELAYED: "Retention can't yet delete data that is beyond its limits.",
  ENDPOINT_UNAVAILABLE: 'A server could not open an endpoint that its settings name.',

  // A member that waits for others.
  ADDRESS_MISCONFIGURED:
    'A starting member or backup has found a mistake in its addresses, such as its own name on loopback. The doctor makes the same checks before a start.',
  WAITING_FOR_MEMBERS:
    "A start or an election can't complete without the members in `memberIds`. No committed entry is known to be lost.",
  WAITING_FOR_RESTORE: 'This member was restored, and has not yet heard a majority with the same backup.',
  RESTORE_MISMATCH: 'This member was restored, and so many voters run without its backup that the rest is no majority.',
  MAJORITY_LOST: 'A majority of the voters has lost its data. Waiting does not help.',
  NO_INTACT_COPY: "This member is damaged. All other voters have answered, and can't repair it.",
  QUORUM_UNREACHABLE:
    'For 5 s, neither a leader nor the voters in `unreachableIds` were heard, and the rest is no majority.',
  NO_LEADER:
    'For 5 s, this member has heard a majority of the voters, but no leader. The message says what it waits for.',
  MOVED_MEMBER_ISOLATED: 'This member has a new address, and has not reached another member since its start.',
  JOIN_UNKNOWN_MEMBER: 'A new member was called by a member that `aeron.cluster.join` does not name.',

  // A running member.
  DEV_NODE_FAILED: 'A node of a development cluster was killed, or has ended with an error.',
  MEMBER_FAILING: 'The code of this member keeps throwing errors, and the member makes no progress.',
  CLUSTER_CLOCK:
    'The wall clock of a member is wrong, or its messages arrive seconds late. Check the time service of that machine. If the clock is right, an earlier wrong clock has left cluster time ahead. It is also logged when cluster time jumps ahead by more than a day, which needs no action after a real downtime.',
  CLUSTER_ELECTION: 'A member has started an election. The message says why. Look for the cause if this happens often.',
  MEMBER_UNREACHABLE:
    'The leader does not hear the member `peerId`, which has not stopped in order within the last minute.',
  LONG_PAUSE: 'A member or a service has paused for 1 s or more. The message has the measured causes.',
  SETTINGS_MISMATCH: 'Another member has different settings for answering clients.',
  LOG_STALLED:
    "The log of this member has not advanced for half of the leader's heartbeat timeout, although it should.",
  QUORUM_LAGGING: 'The members that the leader hears have confirmed less than it has committed.',
  LEADER_MISSING_ENTRIES: 'This member has committed entries that the leader does not have.',
  SESSIONS_NEAR_LIMIT: '90 % of the allowed sessions are open.',
  SESSIONS_LOST: 'At least 20 sessions have timed out within 10 s.',
  RECORDING_STOPPED: 'The archive has stopped recording a stream that a member or a backup still needs.',
  REPAIR_NEEDED: 'The data of this member is damaged or incomplete, or too old to catch up from the log.',
  COPY_FAILED: 'Snapshots or files could not be copied from another member this time.',
  SNAPSHOT_DISCARDED: "A snapshot can't be read, and is no longer used.",
  DATA_DISCARDED:
    'A member discards its own log or snapshots, and rebuilds its state from older data or from other members.',
  FILE_CORRUPT: 'A file was unreadable or had wrong content. The message says whether it has been replaced.',
  BACKUP_NO_SOURCE: 'No member sends the log to a backup at present.',

  // A service.
  SERVICE_STALLED: 'A service has spent longer than its limit on one entry. It may still finish.',
  SERVICE_LAGGING: 'A service has not applied entries that were committed seconds ago.',
  SNAPSHOT_VERSION_OVERRIDDEN:
    'A member loads a snapshot or replays a log that needs a newer version, because `aeron.cluster.accept.snapshot.version` allows it.',
  SERVICE_VERSION_MISMATCH:
    'A service applies entries that were appended under another version of it. It is a warning only if more than the patch differs.',
  SERVICE_UNKNOWN_SESSION: 'The log closes a session that the service does not know as open.',
  SERVICE_NOT_ANNOUNCED: 'A member could not yet tell the cluster which version of a typed service it runs.',
  SERVICE_HEAP_SMALL: 'The limits of a typed service allow more state than the heap of this member holds.',
  SERVICE_NEAR_LIMIT: 'A typed service uses most of what one of its limits allows.',

  // Topics.
  TOPIC_SETTINGS_DIFFER: 'A topic exists with other settings than a program has given.',
  CONSUMER_TAKEN_OVER: 'An instance of a consumer has lost its name before it had finished. Messages may come again.',
  MESSAGE_FAILED: 'A worker or a sink has not handled a message. The text says whether it comes again.',
  MESSAGES_EXPIRED: 'Retention has deleted messages that workers had not done.',
  SINK_INTERRUPTED: 'A call of a sink has failed, and the sink tries again.',

  // The gateway.
  TOKENS_REJECTED: 'The gateway has refused tokens, or requests without one. They are summed up once a minute.',
  GATEWAY_KEYS: "The gateway can't fetch, read or use some keys or certificates.",
});

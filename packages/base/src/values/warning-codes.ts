// SPDX-License-Identifier: Apache-2.0

import { widenStrings } from './widen-strings.ts';

/**
 * The codes of warnings, and of the reasons why a member is not ready. Each row states the condition under which its
 * code may be reported. A message may state only that condition as fact. It must describe any other cause as a
 * possibility. See docs/internals/testing.md#testing-advice.
 *
 * These rows are separate from `ERROR_CODES`, so that a bundle for browsers does not carry their descriptions.
 */
export const WARNING_CODES = /* @__PURE__ */ widenStrings({
  // Reported by any client.
  NOT_DELIVERED:
    'A connected receiver did not acknowledge the last messages of a stream, and may not have received them. Or a cluster client lost its leader or session before its one-way messages were confirmed.',
  PUBLISHER_UNREACHABLE:
    'A subject subscriber has not reached one of its publishers for 3 s. It keeps trying. Reported once per outage.',
  CLUSTER_UNREACHABLE:
    'A client lost its connection to the cluster. The message gives the cause. Reported once per outage.',
  CLUSTER_REACHABLE: 'The cluster is reachable again after CLUSTER_UNREACHABLE.',
  LIMIT_REACHED: 'A peer exceeded a resource limit. The message names the limit, the peer and the setting.',

  // Reported by any component at startup or shutdown.
  SETTING_NOT_APPLIED: 'A setting or a default has no effect, or was replaced by another value.',
  THREAD_MODULE_MISSING: 'The bundle lacks the script of a worker thread, so its work runs in the event loop.',
  DIRECTORY_EXISTS: 'The driver directory already existed at startup, and `aeron.dir.warn.if.exists` is set.',
  PREVIOUS_RUN_ERRORS: 'The previous run in this directory logged errors.',
  CLEANUP_FAILED: 'A cleanup step failed during driver shutdown. The message names the step.',
  LOG_DROPPED:
    'Log messages were dropped. Either the output was full or closed, or the logger was blocked or threw an error.',
  ERROR_LOG_UNAVAILABLE: 'An error could not be recorded in the error log, which is full or closed.',
  WEAK_DURABILITY:
    "Durability is not guaranteed, because the archive might not sync and verify the cluster's recordings.",
  OTHER_USER:
    'A driver with `aeron.security.same.user` dropped datagrams, because a port is not known to belong to its user.',
  PUBLIC_WITHOUT_KEYS: 'A driver without encryption keys is listening on a public address.',

  // Reported by the media driver.
  LARGE_DATAGRAMS_DROPPED:
    'A stream is stalled, because the network seems to drop its large datagrams while small ones arrive. Lower the `mtu` of the channel, or fix the network path.',
  SUBSCRIBER_BLOCKING: 'A subscriber has read nothing for 30 s, and unread data fills three quarters of its window.',
  MULTICAST_INTERFACE: 'The interface of a multicast channel became unavailable, or is available again.',
  IMAGE_REJECTED: 'A receiver rejected a stream from this driver.',
  NAME_UNRESOLVED: 'The latest lookup of a host name failed.',
  NAME_SERVER_SLOW: 'A host name lookup is still pending after 2 s.',
  SEND_FAILED: 'The operating system failed to send a datagram.',

  // Transport security.
  SECURITY: 'Transport security rejected a peer or a channel, or a key file has a problem.',
  SECURITY_PLAINTEXT_PEER: 'An unencrypted datagram arrived on a secure channel.',
  SECURITY_ENCRYPTED_PEER: 'An encrypted datagram arrived on a channel without security.',
  SECURITY_KEY_MISMATCH:
    "Handshakes keep arriving from an address, but none of them is addressed to this driver's public key.",
  SECURITY_UNKNOWN_KEY: "A peer's key is not listed in this driver's peers file.",
  SECURITY_REJECTED: "The peers file does not allow a peer's key on this channel, or from this address.",
  SECURITY_MISDIRECTED: 'A handshake was sent to an address or port that this driver does not recognise as its own.',
  SECURITY_NO_RESPONSE: 'A peer is not responding to handshakes. The cause is not yet known.',
  SECURITY_NEWER_PEER: 'A handshake uses the format of a newer release.',
  SECURITY_SEND_FAILED: 'The operating system failed to send a handshake or a keepalive.',

  // Reported by the archive and its client.
  ARCHIVE_REACHABLE: 'The archive is reachable again after ARCHIVE_DISCONNECTED.',
  ARCHIVE_STALLED: 'An archive thread has sent no heartbeat for 5 s, because the thread or its disk is hung.',
  READER_AHEAD:
    "A reader's position is beyond the end of its recording. The reader is waiting for the publisher to extend the recording.",
  RECORDING_INTERRUPTED:
    'The recording of `startRecording`, or of a publication with `autoRecover` or `waitForArchive: false`, stopped and will resume. With `autoRecover`, offers are blocked until then.',
  FEED_EMPTY: 'A reader has waited for 10 s, because no recording has the name of its feed yet. It keeps waiting.',
  FEED_OVERLAP:
    'Two publishers write to one feed. The reader delivers the messages of both, each in its own order. `recordingId` tells them apart. Or the feed has recorded one publisher twice, and its messages repeat.',
  NO_PUBLISHER: 'A call of `startRecording` has waited 10 s for its first recording. It keeps waiting.',
  LIVE_NOT_JOINED: 'A reader caught up with a recording, but the live stream is not arriving.',
  NO_FILE_LOCKS: 'The file system of a checkpoint has no locks, so two readers could share a consumer name.',
  REQUEST_REJECTED: 'A server rejected an invalid or unauthorised request. It continues to serve other requests.',
  CONTROL_SESSION_CLOSED: 'An archive closed the session of a client that had not asked to disconnect.',
  RETENTION_DELAYED: 'Retention cannot yet delete data that exceeds the retention limits.',
  ENDPOINT_UNAVAILABLE: 'A server failed to open a configured endpoint.',

  // Reported while a member waits for other members.
  ADDRESS_MISCONFIGURED:
    'At startup, a member or backup found a misconfigured address, such as its own host name resolving to loopback. The `doctor` command runs the same checks before startup.',
  WAITING_FOR_MEMBERS:
    'Startup or an election cannot complete without the members in `memberIds`. There is no sign of data loss.',
  WAITING_FOR_RESTORE: 'This member waits for a majority that was restored from the same backup.',
  RESTORE_MISMATCH:
    'Too many running voters were not restored from the same backup as this member to leave a majority.',
  MAJORITY_LOST: 'A majority of the voters lost their data. The cluster cannot recover without an operator.',
  NO_INTACT_COPY:
    "This member's data is corrupt. All other voters responded, and none has an intact copy to repair it from.",
  QUORUM_UNREACHABLE:
    'For 5 s, this member could reach neither a leader nor a majority of the voters. `unreachableIds` lists the voters that it cannot reach.',
  NO_LEADER:
    'For 5 s, this member had contact with a majority of the voters, but not with a leader. The message says what the member is waiting for.',
  MOVED_MEMBER_ISOLATED: 'This member changed its address, and has not reached any other member since it started.',
  JOIN_UNKNOWN_MEMBER: 'A joining member was contacted by a member that is not listed in `aeron.cluster.join`.',

  // Reported by a running member.
  DEV_NODE_FAILED: 'A node of a development cluster was killed, or exited with an error.',
  MEMBER_FAILING: 'This member keeps throwing errors and is making no progress.',
  CLUSTER_CLOCK:
    "A member's wall clock is skewed, or its messages arrive seconds late. If its clock is correct, cluster time is still ahead after an earlier clock error. Or cluster time jumped by more than a day, which is harmless after such a downtime.",
  CLUSTER_ELECTION: 'A member started an election. Investigate if this happens often.',
  MEMBER_UNREACHABLE:
    'The leader cannot reach the member `peerId`, and that member did not shut down gracefully within the last minute.',
  LONG_PAUSE: 'A member or a service paused for 1 s or more. The message gives the measured causes.',
  SETTINGS_MISMATCH:
    "Another member's client-facing settings, such as authentication or session limits, differ from this member's.",
  LOG_STALLED: "This member's log should be advancing, but has stalled for half of the leader heartbeat timeout.",
  QUORUM_LAGGING:
    "The reachable followers are behind the leader's commit position, so new commits wait until they catch up.",
  LEADER_MISSING_ENTRIES: 'This member has committed entries that the leader does not have.',
  SESSIONS_NEAR_LIMIT: 'The number of open client sessions reached 90 % of the limit.',
  SESSIONS_LOST: 'At least 20 client sessions timed out within 10 s.',
  RECORDING_STOPPED: 'The archive stopped recording a stream that a member or a backup still needs.',
  REPAIR_NEEDED: "This member's data is corrupt, incomplete, or too old to catch up from the log.",
  COPY_FAILED: 'An attempt to copy snapshots or files from another member failed.',
  SNAPSHOT_DISCARDED: 'A snapshot is unreadable and is no longer used.',
  DATA_DISCARDED:
    'A member is discarding its own log or snapshots, and rebuilding its state from older data or from other members.',
  FILE_CORRUPT: 'A file was unreadable or corrupt. The message says whether it was replaced.',
  BACKUP_NO_SOURCE: 'No member is currently sending the log to this backup.',

  // Reported by or about a clustered service.
  SERVICE_STALLED:
    'A service exceeded the timeout for processing one log entry. The service may still finish that entry.',
  SERVICE_LAGGING: 'A service has not applied entries that were committed seconds ago.',
  SNAPSHOT_VERSION_OVERRIDDEN:
    'A member loads data that requires a newer service version, because `aeron.cluster.accept.snapshot.version` allows it.',
  SERVICE_VERSION_MISMATCH: 'A service is applying entries of another major or minor version.',
  SERVICE_UNKNOWN_SESSION: 'The log contains a close event for a session that is not open in the service.',
  SERVICE_NOT_ANNOUNCED: 'A member could not yet announce the deployed version of its typed service to the cluster.',
  SERVICE_HEAP_SMALL: "The limits of a typed service let its state outgrow this member's heap.",
  SERVICE_NEAR_LIMIT: 'A typed service is close to one of its limits.',

  // Topics.
  TOPIC_SETTINGS_DIFFER: 'A topic exists with other settings than the application specified.',
  CONSUMER_TAKEN_OVER:
    'Another instance took over an exclusive consumer before the previous instance had stopped cleanly. Messages may be redelivered.',
  MESSAGE_FAILED:
    'A worker or a sink failed to process a message. The warning says whether the message will be redelivered.',
  MESSAGE_DELAYED: 'A reader is waiting for a delayed message that an older release stored.',
  MESSAGES_EXPIRED: 'Retention deleted messages that workers had not acknowledged.',
  SINK_INTERRUPTED: 'A call from a sink to the cluster failed, and the sink is retrying.',

  // Reported by the gateway.
  TOKENS_REJECTED: 'The gateway rejected tokens, or requests without a token. A summary is logged once a minute.',
  GATEWAY_KEYS: 'The gateway cannot fetch, read or use some keys or certificates.',
});

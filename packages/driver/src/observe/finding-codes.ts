// SPDX-License-Identifier: Apache-2.0

/** The codes of diagnostic findings. As in `WARNING_CODES`, each value describes when its code is reported. */
export const FINDING_CODES = {
  SUBSCRIBER_BLOCKING: 'A subscriber stopped reading, so its publisher cannot send.',
  SUBSCRIBER_SLOW: 'A subscriber reads so slowly that its publisher must wait.',
  RECEIVER_WINDOW_FULL:
    "A subscriber of a UDP stream cannot keep up, so its driver back pressures the sender. Only the subscriber's driver reports this.",
  SUBSCRIBER_STALLED: 'A subscriber has not read its waiting messages for 2 s, but is not yet blocking the publisher.',
  SENDER_BLOCKED:
    'The driver cannot send a UDP stream at all. The cause is the network, or a subscriber on another machine.',
  SENDER_LIMITED:
    'The driver sends a UDP stream more slowly than the publisher offers. The cause is the network, or a subscriber on another machine.',
  PATH_CONGESTED:
    'A stream is sent more slowly than its publisher offers, because the link to a host is full, or keeps losing packets.',
  NOT_CONNECTED: 'A publisher has no subscriber.',
  LOSS: 'The network is losing packets, so the driver must retransmit them. Below 10 NAKs, this is only a notice.',
  GAP_OPEN: 'A stream is stalled, because lost data has still not arrived after 2 s.',
  LARGE_DATAGRAMS_DROPPED:
    'A stream is stalled, because the network drops its large packets. The finding names the `mtu` that you should use.',
  SHORT_SENDS: 'The operating system failed to send some packets.',
  CLIENT_TIMEOUTS: 'The driver disconnected a client that crashed or stopped responding.',
  LOSS_GAP_FILLS: 'A subscription with `reliable=false` skipped lost data.',
  UNBLOCKED_PUBLICATIONS: 'The driver skipped a message that its publisher never finished.',
  INVALID_PACKETS: 'The driver received packets that are not valid Aeron packets.',
  SLOW_CYCLE: 'A driver thread took unusually long for one duty cycle, which delays messages.',
  ERROR_LOGGED: 'A driver, an archive or a cluster member wrote an error to its error log.',
  MEMORY_LOW: 'A driver has less than 192 MiB of free shared memory.',
  DISK_LOW:
    "An archive's disk has less than 1 GiB free, or will be full within ten minutes at the current write rate, despite its disk limits.",
  ARCHIVE_STOPPED:
    'A standalone archive has stopped, or one of its threads or its disk is hung. After a graceful shutdown this is a notice, unless a client waits for the archive, or a stream whose recording it has interrupted is still published.',
  STREAM_NOT_RECORDED: 'A publication with `waitForArchive: false` has had no active recording for 2 s.',
  RECORDINGS_HAVE_GAP:
    'An archive has resumed recording after a gap, or has restarted without resuming a recording. It lasts 30 s.',
  SUBJECT_SUBSCRIBER_BEHIND: 'Messages for a subscriber of subjects have piled up in their publisher for 2 s.',
  SUBJECT_MESSAGES_DROPPED: 'A subject publisher discarded messages, because the queue for a subscriber was full.',
  MEMBER_STOPPED:
    'A cluster member has stopped while its driver runs. This is critical unless the visible members have a quorum.',
  MEMBER_DISK_FULL: 'A cluster member has less free disk space than `aeron.cluster.storage.reserve.bytes`.',
  ELECTION: 'A cluster member is taking part in a leader election.',
  MEMBER_UNREACHABLE: 'The cluster leader has had no contact with a member for 3 s. It is down, paused or partitioned.',
  MEMBER_BEHIND: 'For 2 s, a follower has lagged behind the leader by more than the cluster commits in a second.',
  COMMIT_STALLED: 'A cluster member has new log entries, which too few members have acknowledged.',
  CONSUMER_STUCK:
    'A consumer is stuck. Either no instance of it is running and a message has waited 10 s, or it completes no messages and a message has waited a minute. It is listed first, unless the cluster has a critical problem.',
  CONSUMER_BEHIND:
    'A consumer is making progress, but a message has waited 5 minutes for delivery. Retry delays and scheduled delays do not count.',
  DEAD_LETTERS: 'A consumer has messages that failed permanently and became dead letters.',
  NOT_READY:
    'A cluster member reports that it is not ready. The finding names the problem. This is critical unless the visible members have a quorum without it.',
  DRIVER_STOPPED:
    "A driver has exited or is hung. After a graceful shutdown this is a notice, unless clients still used the driver. A member's driver is critical unless the visible members have a quorum.",
  DRIVER_RESTARTED: 'A driver has replaced one that crashed or was killed while the tool watched. It lasts 30 s.',
  APPLICATION_EXITED:
    'An application exited without closing its embedded driver, which nothing else used. It lasts 30 s.',
  UNREADABLE: "The tool cannot read a driver's `cnc.dat`, because the file is missing or corrupt.",
  VIEW_UNREACHABLE: 'The web page receives no data from the `aeron-view` on another machine.',
};

/** The code of a finding. */
export type FindingCode = keyof typeof FINDING_CODES;

// SPDX-License-Identifier: Apache-2.0

/** The codes of findings. As in `WARNING_CODES`, each row is the condition under which its code may be reported. */
export const FINDING_CODES = {
  SUBSCRIBER_BLOCKING: "A subscriber has stopped reading, so its publisher can't send.",
  SUBSCRIBER_SLOW: 'A subscriber reads so slowly that its publisher must wait.',
  RECEIVER_WINDOW_FULL:
    "A subscriber of a UDP stream does not keep up, so its driver holds the sender back. The subscriber's driver alone shows this.",
  SUBSCRIBER_STALLED:
    'A subscriber has unread messages and is not reading them, but this subscriber does not block the publisher yet.',
  SENDER_BLOCKED:
    "The driver can't send a UDP stream at all. The cause is the network, or a subscriber on another machine.",
  SENDER_LIMITED:
    'The driver sends a UDP stream more slowly than the publisher wants. The cause is the network, or a subscriber on another machine.',
  NOT_CONNECTED: 'A publisher has no subscriber.',
  LOSS: 'The network loses packets, so the driver must send them again. Fewer than 10 NAKs are only a notice.',
  GAP_OPEN: 'A stream has stopped, because lost data has still not arrived after 2 s.',
  LARGE_DATAGRAMS_DROPPED:
    'A stream has stopped, because the network drops its long packets. The finding names the `mtu` that you should use.',
  SHORT_SENDS: 'The operating system has refused to send some packets.',
  CLIENT_TIMEOUTS: 'The driver has disconnected a program that had crashed or no longer responded.',
  LOSS_GAP_FILLS: 'A subscription with `reliable=false` has skipped lost data.',
  UNBLOCKED_PUBLICATIONS: 'The driver has skipped a message that a publisher began to write and never finished.',
  INVALID_PACKETS: 'The driver has received packets that are not valid Aeron packets.',
  SLOW_CYCLE: 'A thread of the driver took unusually long for one round of its work, which delays messages.',
  ERROR_LOGGED: 'A driver, an archive or a cluster member has written an error into its error log.',
  MEMORY_LOW: 'A driver has less than 192 MiB of free shared memory.',
  DISK_LOW: "An archive's disk has less than 1 GiB free, or will be full within ten minutes at the current speed.",
  MEMBER_DISK_FULL: 'A cluster member has less free disk space than `aeron.cluster.storage.reserve.bytes`.',
  ELECTION: 'A cluster member is taking part in the election of a leader.',
  MEMBER_UNREACHABLE:
    'The leader of a cluster has not heard a member for 3 seconds. That member is down, paused or cut off.',
  COMMIT_STALLED:
    "A cluster member has received new commands, but can't run them yet. Too few members have confirmed that they have stored these commands.",
  CONSUMER_STUCK:
    'A message has been due for 10 s, and no instance of its consumer runs. Or it has been due for a minute, and the consumer finishes nothing. Only a critical problem of the cluster itself comes before this finding.',
  CONSUMER_BEHIND:
    'A consumer works, but a message has been due for 5 minutes. The wait for a retry or for a chosen time does not count.',
  DEAD_LETTERS: 'A consumer has given up on messages.',
  NOT_READY: 'A cluster member reports a problem of its own. The text of the finding names the problem.',
  DRIVER_STOPPED: 'A driver has ended or hangs.',
  UNREADABLE: "The tool can't read a driver's file `cnc.dat`, because the file is missing or damaged.",
  VIEW_UNREACHABLE: 'The page gets no data from the `aeron-view` of another machine.',
};

/** The code of a finding. */
export type FindingCode = keyof typeof FINDING_CODES;

// SPDX-License-Identifier: Apache-2.0
/** Reads an error log, and adds advice to each error. */
import { ErrorCode } from '@aeron/codecs/internal';
import { type AtomicBuffer, distinctErrors } from '@aeron/core/internal';
import { NO_SPACE_CODES, SECURITY_KEY_ERROR_CODES } from './causes.ts';
import type { ErrorFacts, LoggedError } from './driver-state.ts';
import { factsOf } from './error-record.ts';

export const ERROR_LOG_LENGTH_MAX = 4 * 1024 * 1024;
const MAX_ERROR_COUNT = 50;
const MAX_ERROR_TEXT_LENGTH = 4000;

/** The advice for the codes of an error and its causes, and for Java Aeron's classes. The first match is used. */
const ADVICE: readonly (readonly [codes: readonly string[], advice: string])[] = [
  [['SECURITY'], 'Do what the error says. The driver reloads its key and peers files every second.'],
  [
    ['SECURITY_NO_RESPONSE', 'SECURITY_SEND_FAILED'],
    'Check that the peer is running and reachable. Then read its log.',
  ],
  [SECURITY_KEY_ERROR_CODES, 'Compare the keys and peers files of both drivers with `aeron-key list`.'],
  [['NAME_SERVER_SLOW'], 'Check the name servers in /etc/resolv.conf, or use an IP address in the channel.'],
  [['MULTICAST_INTERFACE'], 'If the interface is still down, bring it up again with the same address.'],
  [['EADDRINUSE'], 'Another socket is bound to this port. Choose another port, or stop the other process.'],
  [['EADDRNOTAVAIL'], 'The address is not assigned to this machine. Subscribe on a local address.'],
  [['BindException'], 'Check that the port is free, and that the address is assigned to this machine.'],
  [['NAME_UNRESOLVED', 'ENOTFOUND', 'UnknownHostException'], 'Check the host name in the channel, and DNS.'],
  [
    NO_SPACE_CODES,
    'Free up space. For a driver, use a smaller term length. For an archive, purge unneeded recordings.',
  ],
  [['INVALID_CHANNEL', 'INVALID_URI', 'InvalidChannelException'], 'Fix the channel in the application that added it.'],
  [['CLUSTER_ELECTION', 'ClusterEvent'], 'Check that the other members are running and can reach this member.'],
  [['TIMEOUT', 'TimeoutException'], "The other side stopped or was too slow. Check it, and its machine's load."],
];

/** Reads the most recent errors from an error log, newest first. */
export function readErrors(log: AtomicBuffer, source: string, nowMs: number): LoggedError[] {
  return distinctErrors(log)
    .sort((a, b) => b.lastObservationMs - a.lastObservationMs)
    .slice(0, MAX_ERROR_COUNT)
    .map(({ observationCount: count, lastObservationMs, text }) => {
      const [facts, ageMs] = [factsOf(text), Math.max(0, nowMs - lastObservationMs)];
      return { ...facts, source, count, ageMs, text: text.slice(0, MAX_ERROR_TEXT_LENGTH), advice: adviceFor(facts) };
    });
}

function adviceFor({ codes, fields }: ErrorFacts): string {
  const all = fields['errorCode'] === ErrorCode.INVALID_CHANNEL ? [...codes, 'INVALID_CHANNEL'] : codes;
  const row = ADVICE.find(([known]) => known.some((code) => all.includes(code)));
  return row?.[1] ?? 'Read the full error, and look it up in the troubleshooting guide.';
}

// SPDX-License-Identifier: Apache-2.0
/** Reads an error log, and adds advice to each error. */
import { type AtomicBuffer, distinctErrors } from '@aeron/core/internal';
import type { LoggedError } from './driver-state.ts';

export const ERROR_LOG_LENGTH_MAX = 4 * 1024 * 1024;
const MAX_ERROR_COUNT = 50;
const MAX_ERROR_TEXT_LENGTH = 4000;

/** Maps error message patterns to advice. The first match is used. The patterns also cover Java Aeron's messages. */
const ADVICE_BY_PATTERN: readonly (readonly [RegExp, string])[] = [
  [
    /^(?=.*\[SECURITY\]).*aeron\.security\.\w+\.file=/m,
    'Fix the file that is named in the error. The driver reloads that file every second.',
  ],
  [/\[SECURITY_(NO_RESPONSE|SEND_FAILED)\]/, 'Check that the peer is running and reachable. Then read its error log.'],
  [
    /\[SECURITY\w*\]/,
    'Compare the keys and peers files of both drivers with `aeron-key list`. See the security guide.',
  ],
  [/slow DNS lookup/, 'Check the name servers in /etc/resolv.conf, or use an IP address in the channel.'],
  [/multicast interface is back/, 'No action is needed. Subscribers may have missed messages sent during the outage.'],
  [/multicast interface is unavailable/, 'Bring the interface up again, with the same address.'],
  [
    /EADDRINUSE|already in use/i,
    'Another socket is bound to this port. Choose another port, or stop the other process.',
  ],
  [
    /EADDRNOTAVAIL|assign requested address/i,
    'The address is not assigned to this machine. Subscribe on a local address.',
  ],
  [/UnknownHost|unresolved|not resolve|ENOTFOUND/i, 'Check the host name in the channel, and DNS.'],
  [/archive disk is almost full|ENOSPC.*(\.rec|\.time|\.catalog)'/, 'Add disk space, or purge unneeded recordings.'],
  [
    /ENOSPC|STORAGE_SPACE|usable storage|no space/i,
    "Free up space in the driver's directory, or use a smaller term length.",
  ],
  [/so.rcvbuf|so.sndbuf/i, 'Check the socket buffers of the channel, and net.core.rmem_max and net.core.wmem_max.'],
  [/invalid.?channel|invalid.?uri|address:port/i, 'Fix the channel in the application that added it.'],
  [/quorum|leader/i, 'Check that the other members are running and can reach this member.'],
  [/time.?out|timed out/i, "The remote side stopped or was too slow. Check that process and the machine's load."],
];

/** Reads the most recent errors from an error log, newest first. */
export function readErrors(log: AtomicBuffer, source: string, nowMs: number): LoggedError[] {
  return distinctErrors(log)
    .map(({ observationCount: count, lastObservationMs, text }) => ({
      source,
      count,
      ageMs: Math.max(0, nowMs - lastObservationMs),
      text: text.slice(0, MAX_ERROR_TEXT_LENGTH),
    }))
    .sort((a, b) => a.ageMs - b.ageMs)
    .slice(0, MAX_ERROR_COUNT)
    .map((error) => ({ ...error, advice: adviceFor(error.text) }));
}

function adviceFor(text: string): string {
  const withoutStack = text
    .split('\n')
    .filter((line) => !line.trimStart().startsWith('at '))
    .join('\n');
  return (
    ADVICE_BY_PATTERN.find(([pattern]) => pattern.test(withoutStack))?.[1] ??
    'Read the full error, and look it up in the troubleshooting guide.'
  );
}

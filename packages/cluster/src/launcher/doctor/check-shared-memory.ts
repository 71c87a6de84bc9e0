// SPDX-License-Identifier: Apache-2.0
/** Estimates the shared memory of a node, and compares it with what is free. */
import { ChannelUri } from '@aeron/codecs/internal';
import { parseSize } from '@aeron/core/internal';
import { cncFileLength, type DriverConfig } from '@aeron/driver/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { Finding } from './finding.ts';

const MIB = 2 ** 20;
const TERMS_PER_STREAM = 3;

export function checkSharedMemory(config: ConsensusModuleConfig, driver: DriverConfig, freeLength: number): Finding {
  const stream = (channel: string): number => streamLength(channel, driver);
  const peerCount = config.members.length - 1;
  const partCount = config.serviceCount + 1;
  const control =
    peerCount * stream(config.consensusChannel) +
    stream(config.controlChannel) +
    partCount * stream(config.archiveControlChannel);
  const needed = cncFileLength(driver) + stream(config.logChannel) + 2 * control;
  // After an election the old log lingers, the member replays its own, and the leader replays to each follower.
  // Snapshots are read back.
  const peak = needed + (2 + peerCount) * stream(config.logChannel) + 2 * partCount * stream(config.snapshotChannel);
  const lengths = { free: freeLength, needed, peak, perClient: 2 * stream(config.ingressChannel) };
  const sizes = Object.entries(lengths).map(([name, length]) => `${name}=${Math.ceil(length / MIB)}m`);
  const facts = `${sizes.join(' ')} directory=${driver.aeronDirectoryName}`;
  if (freeLength >= peak) {
    return { level: 'ok', check: 'shared memory', text: facts };
  }
  const advice = 'Raise shm_size, or shorten the terms in aeron.cluster.log.channel and aeron.ipc.term.buffer.length.';
  return freeLength < needed
    ? { level: 'error', check: 'shared memory', text: `too little to run: ${facts}. ${advice}` }
    : { level: 'warning', check: 'shared memory', text: `elections and snapshots may not fit: ${facts}. ${advice}` };
}

function streamLength(channel: string, driver: DriverConfig): number {
  const uri = ChannelUri.parse(channel);
  const given = parseSize(uri.get('term-length') ?? '');
  const byDefault = uri.isIpc ? driver.ipcTermBufferLength : driver.publicationTermBufferLength;
  return TERMS_PER_STREAM * (given ?? byDefault) + driver.filePageSize;
}

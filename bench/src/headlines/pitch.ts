// SPDX-License-Identifier: Apache-2.0
/** The claims on the first screen of the README and of the site. */
import { rounded } from './figures.ts';
import type { SideName } from './paired-jobs.ts';
import { LOSSY, PACED, type PairedFigure, pairedSummary, SUBJECTS } from './paired-tables.ts';
import type { Measurement } from './record.ts';

/**
 * Each claim names its cost. It is a ratio, because absolute figures differ between machines by a factor of three.
 * @throws Error if a claim would rest on ranges that overlap.
 */
export function pitchLines(record: readonly Measurement[]): string[] {
  const times = (figure: PairedFigure, side: SideName): string => {
    const [ours, peer] = [pairedSummary(record, figure, 'ours'), pairedSummary(record, figure, side)];
    if (ours.min <= peer.max && peer.min <= ours.max) {
      throw new Error(`the ranges of a claim overlap, so choose another: figure=${figure.name} side=${side}`);
    }
    return `${rounded(ours.median / peer.median, 2)} times`;
  };
  return [
    `**At full speed**, subjects have ${times(SUBJECTS.rate, 'nats')} the throughput of NATS, ` +
      `in ${times(SUBJECTS.memory, 'nats')} its memory.`,
    `**At 1,000 calls a second**, a UDP round trip through \`aeronmd\` takes ${times(PACED.p50, 'tcp')} as long as ` +
      `over a bare TCP socket, and ${times(PACED.cpu, 'tcp')} the CPU time.`,
    `**On a 100 Mbit/s link with 1 % loss**, a stream carries ${times(LOSSY.goodput, 'tcp')} as much as TCP with CUBIC, ` +
      `and ${times(LOSSY.goodput, 'bbr')} as much as with BBR, for ${times(LOSSY.cpu, 'bbr')} BBR's CPU time.`,
  ];
}

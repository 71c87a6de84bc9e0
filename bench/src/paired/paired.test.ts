// SPDX-License-Identifier: Apache-2.0
import { parseOptions } from '../options.ts';
import { lengthOf, sendSlice, sliceReader } from '../programs/paired/messages.ts';
import { parseLink, planWorkloads } from './plan.ts';
import { pairedRatio, ratioText } from './ratio.ts';

function planOf(...args: string[]) {
  const { only, paired } = parseOptions(['--paired', ...args]);
  return planWorkloads(only, paired);
}

describe('a paired ratio', () => {
  it('shows a gain of 10 % while the speed of the machine varies threefold', () => {
    expect(ratioText(pairedRatio([111, 327, 166, 219], [100, 300, 150, 200]))).toBe('1.10 (1.09–1.12)*');
  });

  it("has the interval of Student's t", () => {
    const logs = [1, -1, 1, -1, 1, -1, 1, -1];
    const { mean, factor } = pairedRatio(
      logs.map(Math.exp),
      logs.map(() => 1),
    );
    expect(mean).toBeCloseTo(1);
    expect(Math.log(factor)).toBeCloseTo(2.365 / Math.sqrt(7));
  });

  it('has no star if its interval includes 1, and no interval for one pair', () => {
    expect(ratioText(pairedRatio([90, 120, 110], [100, 100, 100]))).not.toContain('*');
    expect(ratioText(pairedRatio([2], [1]))).toBe('2.00');
  });
});

describe('the plan of a comparison', () => {
  it('gives loads only to workloads with calls', () => {
    const [udp, cluster] = planOf('--only', 'udp,cluster', '--sizes', 'mixed,2k', '--loads', '1,500/s', '--pause', '0');
    expect(udp).toMatchObject({ name: 'udp', sizes: ['mixed', 2048], pauseMs: 0 });
    expect(udp?.loads).toBeUndefined();
    expect(cluster?.loads).toEqual([{ inFlight: 1 }, { perSecond: 500 }]);
  });

  it('gives rows only to workloads with much state', () => {
    expect(planOf('--only', 'state,typed', '--rows', '5').map(({ rows }) => rows)).toEqual([5, undefined]);
  });

  it('reads the links of the bottleneck', () => {
    const [bottleneck] = planOf('--only', 'bottleneck', '--links', '20/30/50/0.5%/shared');
    expect(bottleneck?.links?.map(parseLink)).toEqual([
      { megabits: 20, rttMs: 30, queueMs: 50, lossPercent: 0.5, isShared: true },
    ]);
  });

  it.each([
    ['--only', 'tcp'],
    ['--sizes', '4'],
    ['--sizes', '2M'],
    ['--loads', '0/s'],
    ['--links', '100/30'],
    ['--links', '0/30/20'],
    ['--slice', '0.5'],
    ['--rows', '1m'],
  ])('names the invalid value of %s %s', (option, value) => {
    expect(() => planOf(option, value)).toThrow(`: ${value}`);
  });

  it('needs --paired', () => {
    expect(() => parseOptions(['--against', 'tcp'])).toThrow('--against');
  });
});

describe('the messages of a slice', () => {
  it('have mixed lengths from 40 to 3,000 bytes', () => {
    const lengths = Array.from({ length: 997 }, (_, index) => lengthOf('mixed', index));
    expect([Math.min(...lengths), Math.max(...lengths)]).toEqual([40, 2987]);
  });

  it('end once for each slice, and a missing one fails the reader', async () => {
    const onLast = jest.fn();
    const read = sliceReader(onLast);
    const slice = { size: 'mixed', load: undefined, durationMs: 1 } as const;
    await sendSlice((message) => void read(message), slice);
    await sendSlice((message) => void read(message), slice);
    expect(onLast).toHaveBeenCalledTimes(2);
    expect(() => read(Buffer.from([1, 0, 0, 0, 0]))).toThrow('expected=0');
  });
});

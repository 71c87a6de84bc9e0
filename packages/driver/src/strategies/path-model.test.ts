// SPDX-License-Identifier: Apache-2.0
import { type PathBounds, PathModel } from './path-model.ts';

const MS = 1_000_000;
const KIB = 1024;
const MTU = 1408;
const INITIAL = 128 * KIB;
const BOUNDS = {
  mtuLength: MTU,
  minLength: 4 * MTU,
  initialLength: INITIAL,
  maxLength: 4096 * KIB,
  socketBufferLength: 4096 * KIB,
};

/** A fluid: what exceeds the bandwidth-delay product waits in the queue, and what exceeds the queue is lost. */
class Path {
  bytesPerMs = 12_500;
  rttMs = 30;
  queueMs = 1000;
  /** The delay that other flows cause. */
  foreignQueueMs = 0;
  lossRate = 0;
  /** What the application offers. */
  offeredPerMs = Number.POSITIVE_INFINITY;
  nowMs = 1;
  readonly model: PathModel;

  constructor(fields: Partial<Path> = {}, bounds: Partial<PathBounds> = {}) {
    Object.assign(this, fields);
    this.model = new PathModel({ ...BOUNDS, ...bounds });
    this.model.onRtt(this.rttMs * MS, this.nowMs * MS);
  }

  get product(): number {
    return this.bytesPerMs * this.rttMs;
  }

  /** @returns the limit after each millisecond. */
  run(durationMs: number): number[] {
    return Array.from({ length: durationMs }, () => {
      const baseMs = this.rttMs + this.foreignQueueMs;
      const inFlight = Math.min(this.model.limit, this.offeredPerMs * baseMs);
      const rttMs = Math.min(Math.max(inFlight / this.bytesPerMs, baseMs), baseMs + this.queueMs);
      const sent = inFlight / rttMs;
      const delivered = Math.min(sent, this.bytesPerMs) * (1 - this.lossRate);
      this.nowMs++;
      if (this.nowMs % 10 === 0 && sent > 0) {
        this.model.onRtt(rttMs * MS, this.nowMs * MS);
      }
      this.model.onProgress(Math.round(delivered), Math.round(sent - delivered), this.nowMs * MS);
      return this.model.limit;
    });
  }
}

it('grows to one and a half round trips and the scheduling delay, without a jump', () => {
  const path = new Path();
  const limits = path.run(1000);
  expect(path.model.bytesPerNs * MS).toBeCloseTo(12_500);
  expect(path.model.limit).toBeCloseTo(12_500 * 52, -1);
  expect(Math.max(...limits.slice(1).map((limit, i) => limit - (limits[i] as number)))).toBe(12_500 / 2);
  expect(path.model.isLimited).toBe(true);
});

it('leaves in the socket buffer only what fits', () => {
  const path = new Path({ bytesPerMs: 200_000, rttMs: 0.1 }, { socketBufferLength: 208 * KIB });
  expect(path.run(1000).at(-1)).toBeCloseTo(208 * KIB + 1.5 * path.product, -1);
  expect(path.model.isLimited).toBe(true);
});

it('covers the data that arrives at once after each pause of a host', () => {
  const path = new Path();
  path.run(1000);
  for (let i = 0; i < 300; i++) {
    path.nowMs += i % 4 === 0 ? 40 : 0;
    path.model.onRtt((60 - 10 * (i % 4)) * MS, path.nowMs * MS);
    path.model.onProgress(125_000, 0, path.nowMs * MS);
  }
  expect(path.model.limit / 12_500).toBeGreaterThan(52 + 25);
  expect(path.model.limit / 12_500).toBeLessThan(2 * (52 + 30));
});

it('stays within its bounds', () => {
  expect(Math.max(...new Path({}, { maxLength: 200 * KIB }).run(1000))).toBe(200 * KIB);
  expect(Math.min(...new Path({ bytesPerMs: 125, rttMs: 10, queueMs: 10_000 }).run(10_000))).toBe(4 * MTU);
});

it('keeps the initial limit for a light stream, and returns to it slowly', () => {
  const path = new Path({ offeredPerMs: 1000 });
  expect(new Set(path.run(5000))).toEqual(new Set([INITIAL]));
  expect(path.model.isLimited).toBe(false);
  path.offeredPerMs = Number.POSITIVE_INFINITY;
  path.run(1000);
  path.offeredPerMs = 1000;
  expect(path.run(300).at(-1)).toBeGreaterThan(3 * INITIAL);
  expect(path.run(5000).at(-1)).toBe(INITIAL);
});

it('forgets rate and limit after a long pause, whether the limit was high or low', () => {
  for (const bytesPerMs of [12_500, 1250]) {
    const path = new Path({ bytesPerMs });
    expect(path.run(2000).at(-1)).not.toBe(INITIAL);
    path.model.onProgress(0, 0, (path.nowMs + 20_000) * MS);
    expect(path.model.limit).toBe(INITIAL);
  }
});

describe('loss', () => {
  /** Rounds of 30 ms at a constant rate, without a model of the path. @returns the limit after each. */
  function rounds(model: PathModel, startMs: number, rttsMs: number[], lostLength = 0, bytesPerMs = 12_500): number[] {
    return rttsMs.map((rttMs, i) => {
      const nowNs = (startMs + (i + 1) * 40) * MS;
      model.onRtt(rttMs * MS, nowNs);
      model.onRtt(rttMs * MS, nowNs);
      model.onProgress(40 * bytesPerMs, lostLength, nowNs);
      return model.limit;
    });
  }

  function congested(lostLength: number, rttMs = 35, bytesPerMs = 12_500): PathModel {
    const model = new PathModel(BOUNDS);
    model.onProgress(0, 0, 0);
    rounds(model, 0, Array(10).fill(30), 0, bytesPerMs);
    rounds(model, 400, Array(9).fill(rttMs), lostLength, bytesPerMs);
    return model;
  }

  it('keeps most of a short queue and a frame if it is light, and of 1 ms if it is heavy', () => {
    expect(congested(MTU).limit).toBeCloseTo(12_500 * 33.75 + MTU, -1);
    expect(congested(50_000 + 4 * MTU).limit).toBeCloseTo(12_500 * 31, -1);
    expect(congested(50_000 + 2 * MTU).limit).toBeCloseTo(12_500 * 33.75 + MTU, -1);
    expect(congested(MTU, 31.5).limit).toBeCloseTo(12_500 * 52, -1);
  });

  it('lets the limit grow by a part that doubles while there is no queue', () => {
    const model = congested(MTU);
    const start = model.limit;
    const ratios = rounds(model, 760, Array(9).fill(30)).map((limit, i, all) => limit / (all[i - 1] ?? start) - 1);
    expect(ratios.slice(0, 4).map((ratio) => Math.round(128 * ratio))).toEqual([1, 2, 4, 8]);
    expect(model.limit).toBeLessThan(12_500 * 54);
  });

  it('lets the limit grow with time on a long round trip', () => {
    const model = new PathModel(BOUNDS);
    const limits = Array.from({ length: 12 }, (_, i) => {
      const rttNs = (i < 6 ? 170 : 180) * MS;
      model.onRtt(rttNs, i * 180 * MS);
      model.onProgress(180 * 1250, i === 7 ? MTU : 0, i * 180 * MS);
      return model.limit;
    });
    expect((limits[11] as number) - (limits[10] as number)).toBe(5 * 0.75 * MTU);
  });

  it('is ignored while it is light and there is no queue', () => {
    const limitWith = (lossRate: number) => new Path({ bytesPerMs: 100_000, lossRate }).run(300).at(-1) as number;
    expect(limitWith(0.02)).toBeGreaterThan(0.8 * limitWith(0));
  });

  it('with a queue shrinks the limit to what keeps the link busy', () => {
    const path = new Path();
    path.run(1000);
    path.lossRate = 0.01;
    const limits = path.run(2000);
    expect(Math.min(...limits.slice(0, 60))).toBeGreaterThanOrEqual(0.69 * 12_500 * 52);
    expect(Math.min(...limits)).toBeGreaterThan(12_500 * 31);
    expect(limits.at(-1)).toBeLessThan(12_500 * 35);
  });

  it('makes the limit grow by less than a frame in each round trip, for ten seconds', () => {
    const path = new Path({ nowMs: 16_001 });
    path.run(4500);
    path.lossRate = 0.01;
    path.run(500);
    path.lossRate = 0;
    const [first = 0, ...rest] = path.run(3500).slice(100);
    expect((rest.at(-1) as number) - first).toBeGreaterThan(50 * MTU);
    expect((rest.at(-1) as number) - first).toBeLessThan(80 * MTU);
    path.run(7000);
    expect(new Set(path.run(400)).size).toBe(1);
  });

  it('does not keep a stream from a path that has become faster', () => {
    const path = new Path({ queueMs: 5 });
    path.run(2000);
    path.bytesPerMs *= 4;
    expect(path.run(400).at(-1)).toBeGreaterThan(path.product);
  });

  it('that is heavy shrinks the limit without a queue too, but then not below the initial one', () => {
    const policed = new Path({ queueMs: 0 });
    expect(Math.min(...policed.run(3000).slice(1000))).toBeLessThan(12_500 * 32);
    expect(Math.min(...new Path({ lossRate: 0.5 }).run(2000))).toBe(INITIAL);
  });

  it('with a queue shrinks the limit below the initial one', () => {
    const path = new Path({ bytesPerMs: 1250, queueMs: 10 });
    expect(Math.max(...path.run(3000).slice(1000))).toBeLessThan(1250 * 45);
  });
});

describe('a drain', () => {
  it('starts from the present rate when the link has become slower', () => {
    const path = new Path();
    path.run(1000);
    path.bytesPerMs /= 5;
    expect(path.run(1500).at(-1)).toBeCloseTo(2500 * 52, -2);
    expect(path.model.minRttNs).toBe(30 * MS);
  });

  it('ends with the first round trip that began after the limit was low, if that shows no queue', () => {
    const path = new Path();
    const lowMs = path
      .run(5000)
      .slice(3000)
      .filter((limit) => limit === 12_500 * 16).length;
    expect(lowMs).toBeGreaterThanOrEqual(30);
    expect(lowMs).toBeLessThanOrEqual(41);
  });

  it('goes on while the queue of others shrinks', () => {
    const path = new Path();
    path.run(1000);
    for (path.foreignQueueMs = 100; path.foreignQueueMs > 0; path.foreignQueueMs -= 5) {
      path.run(40);
      expect(path.model.minRttNs).toBe(30 * MS);
    }
  });

  it('removes a long queue of the stream itself', () => {
    const path = new Path({ bytesPerMs: 1250 });
    const limits = path.run(1500);
    expect(Math.min(...limits)).toBeCloseTo(1250 * 16, -1);
    expect(limits.at(-1)).toBeCloseTo(1250 * 52, -1);
    expect(path.model.minRttNs).toBe(30 * MS);
  });

  it('is not started by one late reply', () => {
    const path = new Path();
    path.run(1000);
    path.run(8);
    path.model.onRtt(500 * MS, path.nowMs * MS);
    path.model.onProgress(12_500 * 60, 0, (path.nowMs + 60) * MS);
    path.nowMs += 60;
    const limits = path.run(1000);
    expect(Math.min(...limits)).toBeGreaterThan(12_500 * 51);
    expect(Math.max(...limits)).toBeLessThan(12_500 * 60);
  });

  it('is not started by every other reply being late', () => {
    const path = new Path();
    path.run(1000);
    for (let i = 0; i < 100; i++) {
      path.model.onRtt(500 * MS, path.nowMs * MS);
      expect(Math.min(...path.run(10))).toBeGreaterThan(path.product);
      path.run(10);
    }
  });

  it('accepts the queue of other flows as part of the round trip, until they leave', () => {
    const path = new Path();
    path.run(1000);
    path.foreignQueueMs = 60;
    path.run(2000);
    expect(path.model.minRttNs).toBe(90 * MS);
    expect(path.model.limit).toBeGreaterThan(12_500 * 90);
    path.foreignQueueMs = 0;
    path.run(2500);
    expect(path.model.minRttNs).toBe(30 * MS);
    expect(path.model.limit / 12_500).toBeCloseTo(52, 0);
  });

  it('is periodic, at the same times for all streams, and rare once the round trip is confirmed', () => {
    const path = new Path({ nowMs: 700 });
    path.run(1000);
    const seconds = path.run(35_000).flatMap((limit, i) => (limit < path.product ? Math.floor((1700 + i) / 1000) : []));
    expect([...new Set(seconds)]).toEqual([4, 16, 32]);
  });

  it('that is periodic never raises the round trip', () => {
    const path = new Path();
    path.run(1000);
    path.foreignQueueMs = 10;
    path.run(10_000);
    expect(path.model.minRttNs).toBe(30 * MS);
  });

  it('ends when the stream pauses', () => {
    const path = new Path();
    path.run(4080);
    path.offeredPerMs = 0;
    path.run(10_000);
    expect(path.model.limit).toBe(INITIAL);
  });
});

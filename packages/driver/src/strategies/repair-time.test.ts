// SPDX-License-Identifier: Apache-2.0
import { INITIAL_REPAIR_ESTIMATE_NS, MAX_REPAIR_NS, RepairTimeEstimator } from './repair-time.ts';

const US = 1000;
const MS = 1000 * US;

describe('estimated repair time', () => {
  it('starts with the linger time of a sender', () => {
    expect(new RepairTimeEstimator(100 * US).estimateNs).toBe(INITIAL_REPAIR_ESTIMATE_NS);
    expect(new RepairTimeEstimator(50 * MS).estimateNs).toBe(50 * MS);
  });

  it('approaches the measured time, slowly downwards, and never falls below the minimum', () => {
    const repairTime = new RepairTimeEstimator(100 * US);
    repairTime.onRepair(2 * MS);
    expect(repairTime.estimateNs).toBeGreaterThan(9 * MS);
    for (let i = 0; i < 200; i++) {
      repairTime.onRepair(2 * MS);
    }
    expect(repairTime.estimateNs).toBeGreaterThanOrEqual(2 * MS);
    expect(repairTime.estimateNs).toBeLessThan(2.1 * MS);
    for (let i = 0; i < 600; i++) {
      repairTime.onRepair(US);
    }
    expect(repairTime.estimateNs).toBe(100 * US);
  });

  it('rises immediately after a long repair', () => {
    const repairTime = new RepairTimeEstimator(100 * US);
    repairTime.onRepair(90 * MS);
    expect(repairTime.estimateNs).toBe(100 * MS);
  });

  it('covers varying measurements', () => {
    const repairTime = new RepairTimeEstimator(100 * US);
    for (let i = 0; i < 1000; i++) {
      repairTime.onRepair(i % 2 === 0 ? 1 * MS : 3 * MS);
    }
    expect(repairTime.estimateNs).toBeGreaterThan(3 * MS);
  });

  it('is hardly affected by reordered frames among one tenth of lost ones', () => {
    const repairTime = new RepairTimeEstimator(100 * US);
    let shortestNs = Number.POSITIVE_INFINITY;
    for (let i = 0; i < 1000; i++) {
      repairTime.onRepair(i % 10 === 0 ? 20 * MS : 1 * MS);
      shortestNs = i < 50 ? shortestNs : Math.min(shortestNs, repairTime.estimateNs);
    }
    expect(shortestNs).toBeGreaterThan(20 * MS);
  });

  it('gives the time to wait for reordered frames', () => {
    const repairTime = new RepairTimeEstimator(100 * US);
    expect(repairTime.reorderingDelayNs).toBe(INITIAL_REPAIR_ESTIMATE_NS / 4);
    repairTime.onRepair(18 * MS);
    expect(repairTime.reorderingDelayNs).toBe((11 * MS + 4 * 2 * MS) / 4);
    repairTime.onRepair(400 * MS);
    expect(repairTime.reorderingDelayNs).toBe(INITIAL_REPAIR_ESTIMATE_NS);
  });

  it('is not measured after a repeated NAK, which only raises it until the next measurement', () => {
    const repairTime = new RepairTimeEstimator(100 * US);
    for (let i = 0; i < 300; i++) {
      repairTime.onRepair(1 * MS);
    }
    const knownNs = repairTime.estimateNs;
    repairTime.onRepairAfterRepeatedNak(900 * MS);
    repairTime.onRepairAfterRepeatedNak(900 * MS);
    expect(repairTime.estimateNs).toBe(4 * knownNs);
    repairTime.onRepair(1 * MS);
    expect(repairTime.estimateNs).toBeLessThan(1.1 * knownNs);
  });

  it('starts near the longest of the first repairs, unless one of them was reordered', () => {
    const repairTimes = [new RepairTimeEstimator(100 * US), new RepairTimeEstimator(100 * US)] as const;
    for (let i = 1; i <= 8; i++) {
      expect(repairTimes[0].estimateNs).toBeGreaterThan(INITIAL_REPAIR_ESTIMATE_NS * 0.99);
      for (const repairTime of repairTimes) {
        repairTime.onRepair(i * 100 * US);
      }
      if (i === 5) {
        repairTimes[1].onReordered();
      }
    }
    expect(repairTimes[0].estimateNs).toBe(3 * 800 * US);
    expect(repairTimes[1].estimateNs).toBeGreaterThan(INITIAL_REPAIR_ESTIMATE_NS * 0.8);
  });

  it('allows no time for reordering after many repairs without it', () => {
    const repairTime = new RepairTimeEstimator(100 * US);
    const repair = (count: number) => {
      for (let i = 0; i < count; i++) {
        repairTime.onRepair(1 * MS);
      }
      return repairTime.reorderingDelayNs;
    };
    expect(repair(63)).toBe(repairTime.estimateNs / 4);
    expect(repair(1)).toBe(0);
    repairTime.onReordered();
    expect(repair(63)).toBeGreaterThan(0);
    expect(repair(1)).toBe(0);
    repairTime.onRepair(100 * US); // so soon that it can hardly have been sent again
    expect(repairTime.reorderingDelayNs).toBeGreaterThan(0);
  });

  it('is at most the total time of a late repair', () => {
    const repairTime = new RepairTimeEstimator(100 * US);
    for (let i = 0; i < 100; i++) {
      repairTime.onRepairAfterRepeatedNak(12 * MS);
    }
    expect(repairTime.estimateNs).toBe(12 * MS);
    repairTime.onRepairAfterRepeatedNak(1 * MS);
    expect(repairTime.estimateNs).toBe(12 * MS);
  });

  it('is bounded', () => {
    const repairTime = new RepairTimeEstimator(100 * US);
    for (let i = 0; i < 100; i++) {
      repairTime.onRepairAfterRepeatedNak(3600 * 1000 * MS);
    }
    expect(repairTime.estimateNs).toBe(MAX_REPAIR_NS);
  });
});

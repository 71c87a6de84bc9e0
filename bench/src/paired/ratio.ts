// SPDX-License-Identifier: Apache-2.0
/** The ratio of two series whose values were measured in pairs. */

export interface Ratio {
  /** The geometric mean of the ratios of the pairs. */
  readonly mean: number;
  /** The 95 % confidence interval is from `mean / factor` to `mean * factor`. NaN for a single pair. */
  readonly factor: number;
}

/** Student's t for one, two and three degrees of freedom. The formula below is within 1 % for more. */
const T_OF_FEW = [12.71, 4.3, 3.18];

export function pairedRatio(values: readonly number[], others: readonly number[]): Ratio {
  const logs = values.map((value, index) => Math.log(value / (others[index] ?? Number.NaN)));
  const degrees = logs.length - 1;
  const mean = sumOf(logs) / logs.length;
  const standardError = Math.sqrt(sumOf(logs.map((log) => (log - mean) ** 2)) / degrees / logs.length);
  const t = T_OF_FEW[degrees - 1] ?? 1.96 + 2.4 / degrees + 3 / degrees ** 2;
  return { mean: Math.exp(mean), factor: Math.exp(t * standardError) };
}

/** A star marks an interval that excludes 1. */
export function ratioText({ mean, factor }: Ratio): string {
  const isSignificant = mean / factor > 1 || mean * factor < 1;
  const interval = Number.isNaN(factor) ? '' : ` (${(mean / factor).toFixed(2)}–${(mean * factor).toFixed(2)})`;
  return `${mean.toFixed(2)}${interval}${isSignificant ? '*' : ''}`;
}

function sumOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}

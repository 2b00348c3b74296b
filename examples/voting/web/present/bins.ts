// Chooses the bins of a histogram.

/** A bin holds the numbers from `from` up to, but not including, `to`. */
export interface Bin {
  from: number;
  to: number;
}

const MOST_BINS = 8;
const roundOffFloatError = (value: number): number => Number(value.toPrecision(15));

/**
 * Returns round bins of one width, which cover the bulk of the `values` and the `right` one. The
 * first and the last are open, so that one wild guess does not squeeze the class into a single
 * column.
 */
export function chooseBins(values: number[], right: number[]): Bin[] {
  const sorted = [...values].sort((a, b) => a - b);
  const quarter = Math.floor(sorted.length / 4);
  const [low = 0, high = 0] = [sorted[quarter], sorted[sorted.length - 1 - quarter]];
  const reach = 3 * (high - low) || Math.abs(low) || MOST_BINS;
  const near = [...sorted.filter((one) => one >= low - reach && one <= high + reach), ...right];
  if (near.length === 0) return [];
  const [least, most] = [Math.min(...near), Math.max(...near)];
  const finest = near.every(Number.isInteger) ? 1 : 1e-300;
  const spread = most / MOST_BINS - least / MOST_BINS || Math.abs(most) / 100;
  const wanted = Math.max(spread, finest, Math.abs(most) * 1e-12);
  const power = 10 ** Math.floor(Math.log10(wanted));
  const width = power * ([1, 2, 5].find((step) => step * power >= wanted) ?? 10);
  const [first, last] = [
    Math.floor(roundOffFloatError(least / width)),
    Math.floor(roundOffFloatError(most / width)),
  ];
  const edges = Array.from({ length: last - first + 2 }, (_, at) =>
    roundOffFloatError((first + at) * width),
  );
  return [-Infinity, ...edges].map((from, at) => ({ from, to: edges[at] ?? Infinity }));
}

import type { TimelineData } from '../timeline-data.ts';

/**
 * Returns the top of the throughput axis, a round number. The final reads run at full speed, and would flatten the
 * rest of the plot. So they set the scale only if they are nearly all that is visible.
 * @param rates one for each equal part of the visible time
 */
export function rateScale(
  rates: readonly number[],
  { from, to }: { readonly from: number; readonly to: number },
  phases: TimelineData['phases'],
): number {
  // A run that stops at a violation has no phase for its last reads.
  const finalUs = phases.findLast(([name]) => name === 'final-reads' || name === 'heal')?.[1] ?? Infinity;
  const others = rates.filter((_, at) => from + ((at + 1) / rates.length) * (to - from) <= finalUs);
  const isZoomedIn = others.length < rates.length / 10 || others.every((rate) => rate === 0);
  const most = Math.max(1, ...(isZoomedIn ? rates : others));
  const unit = Math.ceil(10 ** Math.floor(Math.log10(most)) / 5);
  return Math.ceil(most / unit) * unit;
}

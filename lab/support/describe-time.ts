/** Rounds an estimate for a message: `40 s`, `2.5 min` or `12 min`. */
export function describeTime(ms: number): string {
  const minutes = ms / 60_000;
  if (minutes < 1.5) return `${Math.max(5, 5 * Math.round(ms / 5_000))} s`;
  return `${minutes < 5 ? Math.round(2 * minutes) / 2 : Math.round(minutes)} min`;
}

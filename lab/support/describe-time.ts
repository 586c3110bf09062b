/** Rounds an estimate for a message: `40 sec`, `2 min, 30 sec` or `12 min`. */
export function describeTime(ms: number): string {
  const stepSeconds = ms < 90_000 ? 5 : ms < 300_000 ? 30 : 60;
  const seconds = stepSeconds * Math.max(1, Math.round(ms / 1_000 / stepSeconds));
  return new Intl.DurationFormat('en').format({ minutes: Math.floor(seconds / 60), seconds: seconds % 60 });
}

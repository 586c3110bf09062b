/** The durations of flags and scenarios. */
export const durationUnitsMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

/** Returns the value of a text such as `200ms`, `1.5m` or `1m30s`, or undefined if it is no sum of these units. */
export function parseQuantity(text: string, units: Readonly<Record<string, number>>): number | undefined {
  let [sum, length] = [0, 0];
  for (const [part, amount, unit = ''] of text.matchAll(/(\d{1,9}(?:\.\d+)?)([A-Za-z]+)/gy)) {
    if (!Object.hasOwn(units, unit)) return undefined;
    sum += Number(amount) * (units[unit] ?? 0);
    length += part.length;
  }
  return length > 0 && length === text.length ? Math.round(sum) : undefined;
}

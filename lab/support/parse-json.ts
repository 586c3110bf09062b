/** Parses JSON, or returns undefined if the text is not valid JSON. */
export function parseJson(text: string, reviver?: Parameters<typeof JSON.parse>[1]): unknown {
  // Stores respond with plain text all the time, and a syntax error costs far more than this test.
  if (!/^\s*([[{"]|(-?\d[\d.]*(e[+-]?\d+)?|true|false|null)\s*$)/i.test(text)) return undefined;
  try {
    return JSON.parse(text, reviver) as unknown;
  } catch {
    return undefined;
  }
}

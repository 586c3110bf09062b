/** Parses JSON, or returns undefined if the text is not valid JSON. */
export function parseJson(text: string): unknown {
  // Stores respond with plain text all the time, and a syntax error costs far more than this test.
  if (!/^\s*([[{"]|(-?\d[\d.]*(e[+-]?\d+)?|true|false|null)\s*$)/i.test(text)) return undefined;
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}

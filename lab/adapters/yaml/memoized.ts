/** A filled template can differ for each key, so the results are forgotten when there are this many. */
const resultsMax = 1_000;

/** Remembers the results of a pure function. Every request and every status needs the same few texts of an adapter. */
export function memoized<Result>(parse: (text: string) => Result): (text: string) => Result {
  const results = new Map<string, Result>();
  return (text) => {
    const known = results.get(text);
    if (known !== undefined || results.has(text)) return known as Result;
    if (results.size >= resultsMax) results.clear();
    const result = parse(text);
    results.set(text, result);
    return result;
  };
}

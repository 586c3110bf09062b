import pMap, { pMapSkip } from 'p-map';

/**
 * Maps `concurrency` elements at a time. After an error it starts no further call and, unlike `pMap`, waits for the
 * running ones before it rejects, so that the caller can release what they use.
 */
export async function inParallel<Element, Result>(
  elements: Iterable<Element>,
  concurrency: number,
  work: (element: Element, index: number) => Promise<Result>,
): Promise<Result[]> {
  const errors: unknown[] = [];
  const attempt = async (element: Element, index: number): Promise<Result | typeof pMapSkip> => {
    try {
      if (errors.length === 0) return await work(element, index);
    } catch (error) {
      errors.push(error);
    }
    return pMapSkip;
  };
  const results = await pMap(elements, attempt, { concurrency });
  if (errors.length > 0) throw errors[0];
  return results;
}

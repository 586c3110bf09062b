/** Calls `work` for each element, `workers` at a time. An error is thrown only after all calls have ended. */
export async function inParallel<T>(
  elements: Iterable<T>,
  workers: number,
  work: (element: T) => Promise<void>,
): Promise<void> {
  // A worker that throws closes the shared generator, so the others stop after their current element.
  const shared = (function* () {
    yield* elements;
  })();
  const worker = async (): Promise<void> => {
    for (const element of shared) await work(element);
  };
  const ends = await Promise.allSettled(Array.from({ length: workers }, worker));
  for (const end of ends) if (end.status === 'rejected') throw end.reason;
}

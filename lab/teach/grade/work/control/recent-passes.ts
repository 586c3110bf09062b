/** A pass stands for this many times as long as its check took, so that repeated checks take 2% of the time. */
const validityFactor = 50;
/** The machine can break while it grades, so even a slow check is repeated. */
const validityMsMax = 600_000;
const passedUntilMs = new Map<string, number>();

/**
 * Runs a check of the machine, unless it has passed recently in this process. A problem is not remembered, because the
 * machine may be repaired at any time.
 * @param subject the data that identifies the check
 * @param check resolves with undefined if it finds no problem
 */
export async function unlessPassedRecently<Problem>(
  subject: unknown,
  check: () => Promise<Problem | undefined>,
): Promise<Problem | undefined> {
  const [key, beganMs] = [JSON.stringify(subject), performance.now()];
  if (beganMs < (passedUntilMs.get(key) ?? 0)) return undefined;
  const problem = await check();
  const nowMs = performance.now();
  if (problem === undefined)
    passedUntilMs.set(key, nowMs + Math.min(validityFactor * (nowMs - beganMs), validityMsMax));
  return problem;
}

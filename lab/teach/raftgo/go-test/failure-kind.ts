/** Classifies the messages of MIT's testers by whether timing could explain them. */

/**
 * - `safety`: wrong data, or a panic in the student's code. No schedule excuses it.
 * - `hang`: the test never ended.
 * - `speed`: too much time, traffic or work.
 * - `other`: anything else, mostly something that did not happen in time.
 */
export type FailureKind = 'safety' | 'hang' | 'speed' | 'other';

const safety = [
  /apply error|apply out of order|committed values.* do not match|commit index=\d+ server=/,
  /\(>1\) leaders|committed but no majority|snapshot decode error|snapshot doesn't match/,
  /not linearizable|(?:missing|duplicate|wrong order for) element|get wrong value|Get\(.*\): expected/,
  /(?:Get|Put|Submit \d+) in minority completed|Unreliable: Wrong number of puts|puts on server|wrong expecting/,
];
const speed = /too slow|took (?:longer|too long)|too many.* RPC|t[ow]o few/i;

export function kindOfMessage(message: string): FailureKind {
  if (safety.some((pattern) => pattern.test(message))) return 'safety';
  return speed.test(message) ? 'speed' : 'other';
}

/**
 * Decides whether a violation may be the consequence of a step that the student has not done yet. The step of the rule
 * is not enough: a node that forgets its log in a restart (lab 3) goes on to violate the rules of lab 2.
 */
import type { Facts } from '../../../../check/facts/facts.ts';
import { carriesEntries } from '../../../../conformance/harness/calls.ts';

/** The step that completes each topic. */
export const completedBy = { elections: '1.4', entries: '2.6', restarts: '3.4', reads: '4.4' };
const featureSteps = { idempotency: '5.1', snapshot: '5.5', membership: '6.4', joint: '6.5' };

/**
 * Returns the step from which on a node copes with all that has happened up to `atNs`, unless the student has passed it.
 * @param ruleStep the step that teaches the violated rule
 */
export function missingStep(
  { messages = [], lives, features }: Facts,
  atNs: number,
  ruleStep: string | undefined,
  passedStep = '0',
): string | undefined {
  const hasEntries = messages.some(
    (line) => line.time <= atNs && 'call' in line && carriesEntries(line.call),
  );
  const hasRestart = [...lives.values()].flat().some(({ life, fromNs }) => life > 1 && fromNs <= atNs);
  const needed = [
    ruleStep ?? [],
    completedBy.elections,
    hasEntries ? completedBy.entries : [],
    hasRestart ? completedBy.restarts : [],
    ...Object.entries(featureSteps).map(([feature, step]) => (features.has(feature) ? step : [])),
  ].flat();
  const last = needed.toSorted(compareSteps).at(-1);
  return last !== undefined && compareSteps(last, passedStep) > 0 ? last : undefined;
}

const compareSteps = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true });

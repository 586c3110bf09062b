/** Asks a node one question, as often as the answer needs to be sure. */
import type { Examined, Skip } from '../../support/check-outcome.ts';
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import { Untranslatable } from '../../cluster/protocols/wire.ts';
import { compareWithLog, mayContradictLog } from '../harness/compare-with-log.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import {
  RuleBreach,
  ifSilent,
  inBackground,
  isSilence,
  notApplicable,
  NotSetUp,
  Skipped,
  type OwedRule,
  type SkipCause,
} from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import { realNode } from '../harness/settings.ts';
import { Harness, type HarnessOptions } from '../harness/harness.ts';

/** The result of a test case that saw no violation of its rule. */
export type CaseResult =
  | { readonly outcome: 'kept'; readonly examined: Examined }
  | {
      readonly outcome: 'not-asked';
      readonly skipped: Skip;
      readonly skipCause: SkipCause;
      /** The same as `skipped.reason`. */
      readonly why: string;
    };

export function skippedCase({ skip, skipCause }: Pick<Skipped, 'skip' | 'skipCause'>): CaseResult {
  return { outcome: 'not-asked', why: skip.reason, skipped: skip, skipCause };
}

/** The answer to a question, with the conversation that led to it. */
export type CaseReport = {
  readonly question: TestCase;
  readonly ms: number;
  readonly conversation: readonly TranscriptEntry[];
} & (
  | CaseResult
  | {
      readonly outcome: 'broken';
      readonly rule: RaftRuleName;
      readonly expected: string;
      readonly seen: string;
      /** The node kept the rule that it was asked for. The broken one showed by the way, and has questions of its own. */
      readonly isAside: boolean;
      /** With `isAside`: the result for the rule that the test case is about. */
      readonly ownResult?: CaseResult | undefined;
    }
  | {
      readonly outcome: 'not-set-up';
      readonly step: string;
      readonly seen: string;
      /** Processes waited for a processor so long that the machine may be the reason, and not the node. */
      readonly wasBusy: boolean;
      /** The rule by which a right node had taken this step. */
      readonly owed?: OwedRule;
    }
);

/** A question counts as broken, or as impossible to set up, when it ends so twice. */
const triesMax = 3;
const triesThatCount = 2;
/** A question stays open if the lab stands still so often while nothing else is asked. */
const stallsMax = 5;
export const labKeepsUp = 'the lab keeps up with the messages of n1';

export async function askUntilSure(
  question: TestCase,
  options: HarnessOptions,
  standstills: () => number,
  isAlone: boolean,
): Promise<CaseReport> {
  const attempts: CaseReport[] = [];
  let [doubts, emptyTries] = [0, 0];
  for (;;) {
    const before = standstills();
    const answer = await askOnce(question, options);
    if (answer.outcome === 'not-asked' && answer.skipCause === 'no-evidence') {
      emptyTries += 1;
      if (emptyTries < triesMax) continue;
    }
    if (answer.outcome === 'kept' || answer.outcome === 'not-asked') return answer;
    const stoodStill = standstills() > before;
    if (answer.outcome === 'broken' && stoodStill) {
      doubts += 1;
      if (isAlone && doubts < stallsMax) continue;
      const { ms, conversation } = answer;
      const doubt = { step: labKeepsUp, seen: `it stood still when ${answer.seen}`, wasBusy: true };
      return { question, ms, conversation, outcome: 'not-set-up', ...doubt };
    }
    attempts.push(stoodStill && answer.outcome === 'not-set-up' ? { ...answer, wasBusy: true } : answer);
    const alike = attempts.filter(({ outcome }) => outcome === answer.outcome);
    if (alike.length < triesThatCount && attempts.length < triesMax) continue;
    if (answer.outcome === 'not-set-up') return { ...answer, owed: owedEachTime(alike) };
    const isHarmless = answer.rule === question.rule && !(await doesHarm(question, options));
    return isHarmless ? { ...answer, question: { ...question, isAdvice: true } } : answer;
  }
}

/** Undefined unless the same step was owed in all tries, and nothing else may have been the reason. */
function owedEachTime(tries: readonly CaseReport[]): OwedRule {
  const [owed, ...others] = new Set(
    tries.map((one) => (one.outcome === 'not-set-up' && !one.wasBusy ? one.owed : undefined)),
  );
  return others.length === 0 ? owed : undefined;
}

async function doesHarm(question: TestCase, options: HarnessOptions): Promise<boolean> {
  if (question.doesHarm === undefined) return true;
  await using harness = new Harness(options);
  try {
    await harness.begin();
    return await question.doesHarm(harness);
  } catch (error) {
    if (error instanceof RuleBreach || error instanceof NotSetUp || isSilence(error)) return false;
    throw error;
  }
}

async function askOnce(question: TestCase, options: HarnessOptions): Promise<CaseReport> {
  await using harness = new Harness(options);
  const ended = (): Pick<CaseReport, 'question' | 'ms' | 'conversation'> => ({
    question,
    ms: Math.round(harness.time.nowMs),
    conversation: harness.judge.conversation.lines,
  });
  let ownResult: CaseResult | undefined;
  try {
    await harness.begin();
    await question.ask(harness);
    harness.judge.throwBreach();
    ownResult = resultOf(harness);
    await harness.judgePromises();
    if (mayContradictLog(harness) && !harness.judge.hasOtherVoters) await compareWithLog(harness);
    await harness.requireResponsive();
    return { ...ended(), ...resultOf(harness) };
  } catch (error) {
    if (error instanceof Skipped) {
      harness.evidence.noteGap(error);
      ownResult = resultOf(harness);
    }
    // A node that lacks what it has acknowledged may not be elected, for example.
    const isOpen = error instanceof NotSetUp || error instanceof Skipped;
    const explained = isOpen ? await harness.judgePromises().catch((broken: unknown) => broken) : undefined;
    const cause = harness.judge.causeOf(explained ?? error);
    if (cause instanceof RuleBreach) {
      const { expected, seen, rule = question.rule } = cause;
      const isAside = ownResult !== undefined && rule !== question.rule;
      return { ...ended(), outcome: 'broken', rule, expected, seen, isAside, ...(isAside && { ownResult }) };
    }
    if (isSilence(cause)) {
      const owed = (await standsStill(harness)) ? question.rule : undefined;
      const silence = { step: 'n1 runs and answers', seen: cause.message, owed };
      return { ...ended(), outcome: 'not-set-up', ...silence, wasBusy: harness.time.wasBusy };
    }
    if (cause instanceof NotSetUp) {
      const { step, seen, owed } = cause;
      return { ...ended(), outcome: 'not-set-up', step, seen, owed, wasBusy: harness.time.wasBusy };
    }
    if (cause instanceof Skipped) return { ...ended(), ...resultOf(harness) };
    if (cause instanceof Untranslatable) return { ...ended(), ...skippedCase(notApplicable(cause.message)) };
    throw cause;
  }
}

function resultOf({ evidence }: Harness): CaseResult {
  const examined = evidence.conclude();
  return examined instanceof Skipped ? skippedCase(examined) : { outcome: 'kept', examined };
}

/** A step that a right node takes was open twice, and the node did not take it. A busy machine excuses it. */
export function holdAgainstNode(answer: CaseReport): CaseReport {
  if (answer.outcome !== 'not-set-up' || answer.owed === undefined || answer.wasBusy) return answer;
  const { question, ms, conversation, step, owed } = answer;
  const last = conversation.findLast(({ from, kind }) => from === realNode && kind !== 'event');
  const instead = last === undefined ? 'n1 said nothing' : `the last that n1 said was "${last.says}"`;
  const evidence = { question, ms, conversation, expected: step, seen: `${answer.seen}; ${instead}` };
  return { ...evidence, outcome: 'broken', rule: owed, isAside: false };
}

/** Whether the node tells nothing about itself for long, as one that waits for itself. Its disk may be the reason. */
async function standsStill(harness: Harness): Promise<boolean> {
  if (harness.mayEnd) return false;
  await harness.cluster.resumeDisk(realNode);
  const status = harness.time.repeated(() => harness.client.operate('GET', '/status').catch(ifSilent));
  // A rule that is seen broken meanwhile ends the scene, and shows again in the next one.
  return status.then(
    (answer) => answer === undefined,
    (error: unknown) => {
      inBackground(error);
      return false;
    },
  );
}

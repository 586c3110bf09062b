/**
 * A sample `rules.json` (the results file of the conformance suite) that contains every field that the lab
 * can write.
 */
import { toStoredFuzzSummary } from '../lab/cli/former/rules-fuzz/fuzz-summary.ts';
import { withoutDiskFaults } from '../lab/support/check-outcome.ts';
import {
  preconditionNotMet,
  skippedOutcome,
  type TestResult,
} from '../lab/conformance/runner/test-result.ts';
import type { TranscriptEntry } from '../lab/conformance/harness/transcript.ts';
import { selectCases } from '../lab/conformance/cases/all-cases.ts';
import { suiteToJson } from '../lab/conformance/report/render-results.ts';
import { examinedOf } from '../lab/conformance/testdata/examined.ts';

const line: Required<Omit<TranscriptEntry, 'nodes' | 'isWitness'>> = {
  atMs: 0,
  from: 'n1',
  to: 'n2',
  says: '',
  kind: 'call',
  topic: 'election',
  isPreVote: true,
  isLost: true,
  isOverwrite: true,
  isKey: true,
};
const evidence = { expected: '', seen: '', transcript: [line] };
const passed = { outcome: 'passed', examined: examinedOf({ peerMessages: 1 }) } as const;
const skip = withoutDiskFaults('');

const results = selectCases('one-vote').flatMap((testCase): TestResult[] => {
  const { rule } = testCase;
  const about = { name: testCase.name, testCase, ms: 0, transcript: [line] };
  return [
    { ...about, ...passed },
    {
      ...about,
      ...evidence,
      outcome: 'failed',
      concern: 'safety',
      rule,
      isTimingIndependent: false,
      stepsRun: 1,
      ownResult: passed,
    },
    { ...about, ...preconditionNotMet('', ''), requiredBy: rule },
    { ...about, ...skippedOutcome('disk-faults', skip) },
  ];
});

export const rulesJson = JSON.parse(
  suiteToJson(results, undefined, undefined, {
    conversations: toStoredFuzzSummary({
      passed: 1,
      inconclusive: [],
      examined: passed.examined,
      skipped: skip,
      skippedDiskSteps: skip,
      failure: {
        seed: 1,
        rule: 'one-vote-a-term',
        steps: [],
        run: '',
        concern: 'safety',
        screen: { headline: '', links: [] },
        ...evidence,
      },
    }),
  }),
) as { readonly answers: readonly { readonly outcome: string }[] };

/** A `rules.json` with every field that the lab may write. */
import { withoutDiskFaults } from '../../lab/support/check-outcome.ts';
import { skippedCase, type CaseReport } from '../../lab/conformance/runner/run-case.ts';
import type { TranscriptEntry } from '../../lab/conformance/harness/transcript.ts';
import { selectCases } from '../../lab/conformance/cases/all-cases.ts';
import { suiteToJson } from '../../lab/conformance/report/render-results.ts';
import { examinedOf } from '../../lab/conformance/testdata/examined.ts';

const line: Required<TranscriptEntry> = {
  ...{ atMs: 0, from: 'n1', to: 'n2', says: '', kind: 'call', topic: 'election' },
  ...{ isPreVote: true, isLost: true },
};
const evidence = { expected: '', seen: '', conversation: [line] };
const passed = { outcome: 'kept', examined: examinedOf({ peerMessages: 1 }) } as const;
const skip = withoutDiskFaults('');

const answers = selectCases('one-vote').flatMap((question): CaseReport[] => {
  const { rule } = question;
  const about = { question, ms: 0, conversation: [line] };
  return [
    { ...about, ...passed },
    { ...about, ...evidence, outcome: 'broken', rule, isAside: true, ownResult: passed },
    { ...about, outcome: 'not-set-up', step: '', seen: '', wasBusy: false, owed: rule },
    { ...about, ...skippedCase({ skip, skipCause: 'disk-faults' }) },
  ];
});

export const rulesJson = JSON.parse(
  suiteToJson(answers, {
    ...{ held: 1, undecided: [], examined: passed.examined, skipped: skip, skippedDiskSteps: skip },
    failure: { seed: 1, rule: 'one-vote-a-term', steps: [], ...evidence },
  }),
) as { readonly answers: readonly { readonly outcome: string }[] };

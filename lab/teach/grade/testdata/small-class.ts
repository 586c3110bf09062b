/** Test fixtures: a rubric with three parts, and submissions with chosen job outcomes. */
import type { Manifest } from '../../../formats/manifest.ts';
import { withPartPerItem } from '../../../formats/migrate/rubric-without-caps.ts';
import { jobAttemptsMax } from '../../../support/overload.ts';
import { withoutDiskFaults } from '../../../support/check-outcome.ts';
import { generatePlan } from '../../../formats/plan/generate/generate-plan.ts';
import type { SubmissionProgress, JobProgress } from '../work/job.ts';
import { noEvidence, type JobCheck, type JobOutcome } from '../work/job-outcome.ts';
import type { Item, Part, Rubric } from '../rubric/rubric.ts';
import { reviewedGrade, type ReviewedGrade } from '../review/reviewed-grade.ts';
import type { Submission } from '../submission/submission.ts';

const plan = generatePlan({ seed: 0, nodes: 3, durationMs: 1_000, kinds: [], rate: 10 });
export const planItem = (
  name: string,
  points: number,
  seeds: readonly number[],
  needs: readonly string[] = [],
) => ({ kind: 'plan', name, points, says: `Does ${name}.`, needs, plan, seeds }) as const;

type ScoredItem = Item & { readonly points: number };

/** Returns a rubric in which each item has its own score, and loses all of it with a failure. */
export function rubricOfItems(
  parts: readonly (Omit<Part, 'points' | 'items'> & { readonly items: readonly ScoredItem[] })[],
): Rubric {
  const loaded = parts.map((part) => ({ ...part, items: part.items.map(({ points: _, ...item }) => item) }));
  const { notice: _, ...migrated } = withPartPerItem({ parts }, loaded);
  return { title: 'Small <class>', digest: 'rubric', buildSeconds: 300, ...migrated };
}

export const smallRubric = rubricOfItems([
  {
    name: 'contract',
    says: 'Responds.',
    needs: [],
    judgedBy: [],
    items: [
      { kind: 'contract', name: 'starts', points: 1, says: 'Starts.', sections: ['readiness', 'status'] },
      { kind: 'contract', name: 'rest', points: 2, says: 'Refuses.', sections: ['errors'] },
    ],
  },
  {
    name: 'reads',
    says: 'Reads.',
    needs: [],
    judgedBy: ['linearizable'],
    items: [planItem('deposed', 4, [1, 2]), planItem('fresh', 2.5, [1])],
  },
  {
    name: 'once',
    says: 'Once.',
    needs: ['idempotency'],
    judgedBy: ['linearizable'],
    items: [planItem('retries', 3, [1], ['idempotency'])],
  },
]);

export function submission(
  manifest: Partial<Manifest> | { readonly problem: string } = {},
  id = 'ada',
): Submission {
  return {
    id,
    directory: `/class/${id}`,
    digest: 'digest',
    manifest:
      'problem' in manifest
        ? { problem: manifest.problem }
        : { name: 'Ada & Co', command: './node', ...manifest },
  };
}

export const pass: JobOutcome = { verdict: 'pass', ...noEvidence };
export const fail: JobOutcome = {
  verdict: 'fail',
  findings: [
    {
      property: 'linearizable',
      summary: 'Stale read of "x" < y.',
      details: ['process 1 at n2', 'process 3 at n1'],
    },
  ],
  remarks: [{ property: 'budget', summary: 'Sent too much.', details: [] }],
  run: 'submissions/ada/runs/reads-deposed-1',
  replay: 'raft-lab replay submissions/ada/runs/reads-deposed-1',
};
export const undecided = (cause: 'lab' | 'node'): JobOutcome => ({
  verdict: 'undecided',
  cause,
  findings: [{ property: 'coverage', summary: 'Saw nothing.', details: [] }],
  remarks: [],
});

export const noDisks = { ...withoutDiskFaults('not root'), lacks: 'disk-faults' } as const;
export const skipped: JobOutcome = { verdict: 'skipped', skipped: noDisks, ...noEvidence };

const checks: readonly (readonly [check: string, section: string])[] = [
  ['starts', 'readiness'],
  ['one-leader', 'status'],
  ['body-not-json', 'errors'],
];

/**
 * Returns an outcome of the job that checks the node contract. Every check passes, except those in
 * `overrides`: `fail` makes a check fail, and any other value is the reason why it was not run.
 */
export function examined(
  overrides: Readonly<Record<string, 'fail' | 'lab' | 'earlier-failure'>> = {},
  features: readonly string[] = ['idempotency'],
): JobOutcome {
  return {
    verdict: 'examined',
    features: [...features],
    checks: checks.map(([check, section]): JobCheck => {
      const what = overrides[check];
      const about = { check, section, says: `It must ${check}.`, text: check };
      const failure = {
        link: `docs/reference/contract.md#${section}`,
        expected: 'this',
        seen: 'that',
        calls: [],
        hint: 'Fix it.',
      };
      if (what === undefined) return { ...about, outcome: 'pass' };
      return what === 'fail'
        ? { ...about, outcome: 'fail', failure }
        : { ...about, outcome: 'not-tried', cause: what };
    }),
  };
}

/** Returns a submission's progress after these outcomes. An array lists successive attempts of one job. */
export function progress(
  outcomes: Readonly<Record<string, JobOutcome | readonly JobOutcome[]>>,
): SubmissionProgress {
  return new Map(
    Object.entries(outcomes).map(([job, some]): [string, JobProgress] => {
      const all = Array.isArray(some) ? (some as readonly JobOutcome[]) : [some as JobOutcome];
      const outcome = all.at(-1) ?? pass;
      const settled = outcome.verdict !== 'undecided' || all.length >= jobAttemptsMax;
      return [job, { outcome, settled, attempts: all.length, ms: 1_500 * all.length, widening: 1 }];
    }),
  );
}

export const prepared = { prepare: pass, contract: examined() };

/** Returns one grade for each situation that the outputs must handle. */
export function smallClass(): ReviewedGrade[] {
  const alwaysInconclusive = [undecided('lab'), undecided('lab'), undecided('lab')];
  const build: JobOutcome = {
    verdict: 'fail',
    findings: [
      {
        property: 'build',
        summary: 'It does not build: it exited with code 2, running make',
        details: ['node.c:1: error'],
      },
    ],
    remarks: [],
  };
  const all = {
    'reads/deposed/1': pass,
    'reads/deposed/2': pass,
    'reads/fresh/1': pass,
    'once/retries/1': pass,
  };
  const of = (student: Submission, outcomes: Parameters<typeof progress>[0]) =>
    reviewedGrade({ rubric: smallRubric, cluster: 'process' }, student, progress(outcomes));
  return [
    of(submission({ name: '=HYPERLINK("x")' }, 'whole'), { ...prepared, ...all }),
    of(submission({}, 'ada'), { ...prepared, ...all, 'reads/deposed/1': fail }),
    of(submission({}, 'broken'), { prepare: build }),
    of(submission({ problem: 'raft-lab.json:2: name: is missing' }, 'nameless'), {}),
    of(submission({}, 'unlucky'), { ...prepared, ...all, 'reads/fresh/1': alwaysInconclusive }),
    of(submission({ parts: ['contract'] }, 'brief'), {
      prepare: pass,
      contract: examined({ 'body-not-json': 'fail' }, []),
    }),
    of(submission({}, 'waiting'), { prepare: pass }),
    of(submission({}, 'begun'), { ...prepared, 'reads/deposed/1': fail }),
  ];
}

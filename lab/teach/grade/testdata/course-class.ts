/** Test fixtures: a rubric for course code, and submissions whose grades are in doubt. */
import type { Decision } from '../review/decision.ts';
import { reviewedGrade, type ReviewedGrade } from '../review/reviewed-grade.ts';
import type { JobCheck, JobOutcome } from '../work/job-outcome.ts';
import { examined, pass, planItem, progress, rubricOfItems, submission } from './small-class.ts';

const caseNames = ['first', 'second', 'third', 'fourth'];
const about = { says: 'Works.', needs: [], judgedBy: [] };
const installs = { name: 'installs', points: 6, says: 'Installs.', needs: [], cases: caseNames };

const { points: _, ...otherwise } = planItem('installs', 6, [1]);

export const rubric = rubricOfItems([
  { name: '3a', ...about, items: [planItem('elects', 4, [1])] },
  { name: '3d', ...about, items: [{ kind: 'rules', ...installs, otherwise }] },
]);
export const digest = '0012345678901e23';
export const student = { ...submission({ course: 'src/raft' }, '007'), digest };

/** Returns the outcome of the test cases, which pass unless `changes` says otherwise. */
export function cases(...changes: Partial<JobCheck>[]): JobOutcome {
  const passed = { section: 'installs-news', says: 'Installs.', text: '', outcome: 'pass' } as const;
  const checks = caseNames.map((check, at) => ({ check, ...passed, ...changes[at] }));
  return { verdict: 'examined', features: [], checks };
}

export const unreadable = { prepare: pass, contract: examined(), '3a/elects/1': pass, '3d/installs/1': pass };
export const readable = { ...unreadable, contract: examined({}, ['rpc']), rules: cases() };

export function courseGrade(
  outcomes: Parameters<typeof progress>[0],
  decision?: Partial<Decision>,
): ReviewedGrade {
  const decisions = [
    { submission: student.id, recordedMs: 1, decision: decision && { digest, items: {}, ...decision } },
  ];
  return reviewedGrade({ rubric, cluster: 'process', decisions }, student, progress(outcomes));
}

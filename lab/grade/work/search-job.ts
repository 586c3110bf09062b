/** Simulates the seeds of the stage `search`, and stores the first run with each kind of failure. */
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isRaftRule } from '../../check/rules/rules.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { readCourseFolder } from '../../raftgo/course-folder.ts';
import { doubtOf } from '../../sim/search/doubt.ts';
import { explainRun } from '../../sim/search/explain-run.ts';
import { searchPlan, simulatePlan } from '../../sim/search/search-seed.ts';
import { programOf, type SearchSubject } from '../../sim/search/subject.ts';
import { checkRun } from '../../stages/check-run.ts';
import { isGuest } from '../../sim/guest/guest.ts';
import { interrupted, type StageContext } from '../../stages/stage.ts';
import { restrictedPlan } from '../rubric/search-plans.ts';
import { violationsOf } from '../score/judge-item.ts';
import { asOneFailure } from '../score/test-results.ts';
import { clockFields, inconclusiveOutcome, noEvidence, type JobFinding, type JobOutcome } from './job.ts';
import { located } from './plan-job.ts';
import type { SearchTask } from './task.ts';

/** All seeds run even after a failure, which could otherwise hide a worse one and raise the grade. */
export async function runSearchJob(
  node: BuiltNode,
  context: StageContext,
  task: SearchTask,
  copy: string,
): Promise<JobOutcome> {
  const { signal, virtual, onProgress } = context;
  const { search, run: folder, replay } = task;
  const subject = await subjectOf(node, context, task, copy);
  if (subject === undefined)
    return inconclusiveOutcome('search', 'This machine cannot build the submission for the simulator.');
  const out = join(context.out, folder);
  await rm(out, { recursive: true, force: true });
  const settings = { signal, ignoredRules: task.ignoredRules.filter(isRaftRule) };
  const findings = new Map<string, JobFinding[]>();
  const doubts: string[] = [];
  for (let seed = 1; seed <= search.seeds; seed += 1) {
    onProgress?.(`seed ${seed} of ${search.seeds}`);
    const plan = restrictedPlan(search, (kinds) => searchPlan(programOf(subject), { seed, kinds }));
    const whole = await simulatePlan(programOf(subject), { ...settings, plan, stalls: 'all' });
    if (signal.aborted) throw interrupted('during the search of seeds');
    const violations = violationsOf(whole.judgement);
    const doubt = violations.length === 0 ? doubtOf(whole.judgement) : undefined;
    if (doubt !== undefined) doubts.push(`Seed ${seed} proved nothing: ${doubt}`);
    const kind = JSON.stringify(asOneFailure(violations));
    if (violations.length === 0 || findings.has(kind)) continue;
    const { run, info } = await explainRun(subject, plan, {
      ...settings,
      whole,
      out,
      stalls: true,
      shrink: false,
    });
    const runId = `seed-${seed}`;
    const directory = join(out, runId);
    await rename(info.directory, directory);
    await checkRun(run, { ...info, runId, directory, replay: `${replay}/${runId}` }, context, run.judgement);
    findings.set(
      kind,
      located(violations, info).map((finding) => ({ ...finding, seed })),
    );
  }
  await rm(join(out, 'latest'), { force: true });
  const about = { ...noEvidence, ...clockFields(virtual, undefined) };
  if (findings.size > 0)
    return { verdict: 'fail', ...about, findings: [...findings.values()].flat(), run: folder, replay };
  if (doubts.length < search.seeds)
    return {
      verdict: 'pass',
      ...about,
      examined: { seeds: search.seeds - doubts.length },
      unchecked: doubts,
    };
  const skipped = {
    reason: `no seed had a result (${doubts[0]})`,
    remedy: 'To search on real clusters, use --clock real.',
  };
  return { verdict: 'skipped', ...about, skipped };
}

async function subjectOf(
  { spec: { program } }: BuiltNode,
  { virtual }: StageContext,
  { submission: { manifest } }: SearchTask,
  copy: string,
): Promise<SearchSubject | undefined> {
  if (program.kind === 'reference') return program;
  if (program.kind !== 'course' || virtual === undefined || isGuest(virtual) || 'problem' in manifest)
    return undefined;
  const folder = await readCourseFolder(join(copy, manifest.course ?? '.'), copy);
  return { choice: { course: program.folder }, folder, program: virtual };
}

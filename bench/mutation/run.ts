/** `make bench-mutation`: counts the mechanical mutants that the stages of `verify` kill. See bench/mutation/README.md. */
import { createHash } from 'node:crypto';
import { appendFileSync, mkdirSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { cloneCommit, print } from '../support/commits.ts';
import { countOf, home, machine, refuse, run, temporaryDirectory, writeResults } from '../support/session.ts';
import { labelledMutants, type LabelledMutant } from './labels.ts';
import { halves, subjects, type Half, type Subject } from './mutants.ts';
import { describeTrial, summarize } from './summary.ts';
import { TrialRunner } from './trial-runner.ts';
import { control, stages, virtualStages, type Trial } from './trial.ts';

const { values } = parseArgs({
  options: {
    half: { type: 'string', default: 'development' },
    subject: { type: 'string', default: subjects.join() },
    stages: { type: 'string', default: virtualStages.join() },
    ids: { type: 'string' },
    base: { type: 'string' },
    lab: { type: 'string', default: home },
    // The stage `simulation` searches for 20 s, here on two cores.
    'search-seconds': { type: 'string', default: '40' },
    out: { type: 'string', default: join(home, 'store/bench/mutation') },
  },
});

function choose<Name extends string>(
  flag: string,
  text: string,
  known: readonly Name[],
  expected = known.join(', '),
): Name[] {
  const names = text.split(',');
  const unknown = names.find((name) => !known.includes(name as Name));
  if (unknown === undefined) return known.filter((name) => names.includes(name));
  return refuse(`${flag} takes ${expected}, but has "${unknown}".`);
}

const chosenStages = choose('STAGES', values.stages, stages);
const searchSeconds = countOf('--search-seconds', values['search-seconds']);
const samples = choose('SUBJECT', values.subject, subjects).flatMap((subject) =>
  choose('HALF', values.half, halves).map((half) => ({ subject, half, ...labelledMutants(subject, half) })),
);
const knownIds = [control, ...samples.flatMap(({ mutants }) => mutants.map(({ id }) => id))];
const ids =
  values.ids === undefined
    ? undefined
    : choose('IDS', values.ids, knownIds, 'the ids in bench/mutation/labels for this HALF and SUBJECT');
const lab = realpathSync(
  values.base === undefined
    ? values.lab
    : cloneCommit(values.base, temporaryDirectory('raft-lab-base')).folder,
);

/** Names the measured code, so that a changed lab never resumes earlier trials. */
function versionOfLab(): string {
  const git = (...argv: string[]): string => run('git', ['-C', lab, ...argv]).trim();
  const folders = ['--', 'lab', 'node', 'checker', 'workloads', 'examples/mit'];
  const added = git('ls-files', '--others', '--exclude-standard', ...folders)
    .split('\n')
    .filter(Boolean);
  const changes = git('diff', 'HEAD', ...folders) + git('hash-object', ...added);
  const commit = git('rev-parse', '--short=8', 'HEAD');
  return changes === ''
    ? commit
    : `${commit}+${createHash('sha256').update(changes).digest('hex').slice(0, 6)}`;
}

async function measure(subject: Subject, half: Half, mutants: readonly LabelledMutant[]): Promise<void> {
  const version = versionOfLab();
  mkdirSync(join(home, '.cache/mutation'), { recursive: true });
  const journal = join(home, `.cache/mutation/${version}-${subject}-${searchSeconds}.jsonl`);
  const earlier = readFileSync(journal, { encoding: 'utf8', flag: 'a+' })
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as Trial);
  const runner = new TrialRunner(lab, subject, searchSeconds);
  const trials: Trial[] = [];
  for (const mutant of (ids?.includes(control) ?? true) ? [undefined, ...mutants] : mutants) {
    const id = mutant?.id ?? control;
    for (const stage of chosenStages) {
      if (stage === 'simulated-cluster' && subject === 'course') continue;
      const known = earlier.find((trial) => trial.id === id && trial.stage === stage);
      const trial = known ?? { id, stage, ...(await runner.run(stage, mutant)) };
      print(describeTrial(trial));
      if (id === control && trial.outcome !== 'passed' && trial.outcome !== 'skipped')
        throw new Error(
          `The unmutated code does not pass the stage ${stage}, so a kill would prove nothing.`,
        );
      if (known === undefined) appendFileSync(journal, `${JSON.stringify(trial)}\n`);
      trials.push(trial);
      if (trial.outcome === 'killed') break;
    }
  }
  const summary = { subject, half, version, searchSeconds, ...summarize(mutants, trials) };
  print(JSON.stringify(summary, null, 2));
  if (ids === undefined)
    writeResults(join(values.out, `${subject}-${half}-${version}.json`), {
      machine,
      ...summary,
      trials: trials.map(describeTrial),
    });
}

for (const { subject, half, mutants, obsolete } of samples) {
  if (obsolete.length > 0) print(`Left out, because their code has changed: ${obsolete.join(', ')}`);
  const chosen = mutants.filter(({ id, isHarmful }) => ids?.includes(id) ?? isHarmful);
  if (chosen.length > 0 || ids?.includes(control) === true) await measure(subject, half, chosen);
}

/** Builds and tests a solution that is a Go workspace, reads data files, and has changed its persister and network. */
import { appendFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { folder } from '../../../cli/testdata/command-line.ts';
import { searchPlan } from '../../../formats/plan/generate/plan-shape.ts';
import { buildLimits } from '../../../hosts/build-watch.ts';
import { sourcesIn } from '../../raftgo/course-folder.ts';
import { readSkeleton } from '../../raftgo/go-test/skeleton.ts';
import { writeSolutionWithTester } from '../../raftgo/go-test/testdata/with-tester.ts';
import { startsNatively } from '../../raftgo/starts-natively.ts';
import { simulateProgram } from '../../sim/program/simulate-program.ts';
import { coursePlanLimits } from '../../sim/simulator/go-simulator.ts';
import { courseTestsStage, gradedRuns } from '../../stages/course-tests-stage.ts';
import { describeWith } from '../../../support/testing/test-with.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import { buildModule, loadModule } from './course-module.ts';
import { runSkeletonTests } from './skeleton-tests-job.ts';

const tests = `package raft
import ("math/rand"; "testing"; "time")
func TestDraws3C(t *testing.T) { TestAgreement3B(t); t.Fatal("too many RPCs", rand.Int(), time.Now().UnixNano()) }
func TestPersister3D(t *testing.T) {
  if _, ok := interface{}(&Persister{}).(interface{ Added() }); !ok { t.Fatal("not added") }
}`;
const workspace = {
  'go.work': 'go 1.21\nuse (\n./src/raft // the lab\n"./src/labrpc"\n./src/labgob\n)\nuse ./settings\n',
  'src/raft/go.mod': 'module raft\ngo 1.21\nrequire example.com/settings v0.0.0\n',
  'src/labrpc/go.mod': 'module labrpc\ngo 1.21\n',
  'src/labgob/go.mod': 'module labgob\ngo 1.21\n',
  'settings/go.mod': 'module example.com/settings\ngo 1.21\n',
  'settings/settings.go': `package settings
import ("os"; "path/filepath"; "runtime")
var _, here, _, _ = runtime.Caller(0)
var Beside, _ = os.ReadFile(filepath.Join(filepath.Dir(here), "../timeouts" + ".json"))
var Relative, _ = os.ReadFile("../conf/node.ini")`,
  'src/raft/data.go': `package raft
import (_ "embed"; "example.com/settings")
//go:embed assets/*.txt
var embedded string
func init() {
  if all := string(settings.Beside) + string(settings.Relative) + embedded; all != "a\\nb\\nç" { panic(all) }
}`,
  'timeouts.json': 'a\n',
  'src/conf/node.ini': 'b\n',
  'src/raft/assets/text.txt': 'ç',
  'src/raft/more_test.go': tests,
};

describeWith('go')('with Go', () => {
  const { signal } = new AbortController();
  const course = 'src/raft';
  let [source, raft] = ['', ''];
  beforeAll(async () => {
    source = await folder();
    raft = await writeSolutionWithTester(source);
    for (const { path, text } of await sourcesIn(raft, { withTests: true }))
      await writeFile(
        path,
        text.replaceAll('"../lab', '"lab').replaceAll('&args, &reply)', '&args, &reply, "why")'),
      );
    const network = join(raft, '../labrpc/labrpc.go');
    await writeFile(
      network,
      (await readFile(network, 'utf8')).replace('reply interface{}', '$&, why string'),
    );
    await appendFile(join(raft, 'persister.go'), 'func (p *Persister) Added() {}\n');
    for (const [path, text] of Object.entries(workspace)) {
      await mkdir(dirname(join(source, path)), { recursive: true });
      await writeFile(join(source, path), text);
    }
  });

  test('the node starts natively and in the simulator, where its files are not taken for prints', async () => {
    expect(await startsNatively(raft, {})).toBe(true);
    const copy = join(await folder(), 'copy');
    await mkdir(copy);
    const build = { source, copy, course, image: '', limits: buildLimits, signal };
    expect(await buildModule({ ...build, cluster: 'process' })).toBeUndefined();
    const program = await loadModule(copy);
    if (program === undefined) throw new Error('the build left no module');
    const plan = searchPlan(coursePlanLimits, 1, { durationMs: 2_000 });
    expect(await simulateProgram(program, { plan })).toMatchObject({
      judgement: { verdict: 'pass' },
      prints: [],
    });
  });

  test('virtual time decides, verify repeats the run, and a persister is named only if it matters', async () => {
    const given = await writeSolutionWithTester(await folder());
    await appendFile(join(given, 'persister.go'), 'func (p *Persister) Removed() {}\n');
    await writeFile(join(given, 'more_test.go'), `${tests}\nvar _ = (*Persister).Removed`);
    const submission = { manifest: { course } } as SubmissionRecord;
    const task = { kind: 'skeleton-tests', cluster: 'process', clock: 'virtual', buildSeconds: 300 } as const;
    const [skeleton, outputs] = [await readSkeleton(given), await folder()];
    const folders = { source, copy: join(outputs, 'copy'), outputs };
    const grade = (...names: string[]) =>
      runSkeletonTests({ ...task, submission, skeleton, tests: names }, folders, { signal });

    const { evidence } = await courseTestsStage(
      { course: raft },
      { signal },
      { ...gradedRuns, pattern: 'Draws' },
    );
    expect(evidence.problems).toMatchObject([{ outcome: 'failed', reason: expect.stringContaining('RPCs') }]);
    expect(await grade('TestAgreement3B', 'TestDraws3C')).toEqual({
      verdict: 'examined',
      features: [],
      checks: [
        expect.objectContaining({ outcome: 'pass' }),
        expect.objectContaining({ outcome: 'fail', seen: evidence.problems[0]?.reason }),
      ],
    });
    expect(await grade('TestPersister3D')).toMatchObject({
      checks: [
        { outcome: 'fail', text: expect.stringMatching(/persister\.go.*\n.*course's more_test\.go\.$/) },
      ],
      replacedFiles: ['raft/persister.go'],
    });
  });
});

import { expect } from '@jest/globals';
import { testOnLinux } from '../../support/testing/test-with.ts';
import { gradedSoFar } from './class-rubric.ts';
import { classSubmissions } from './class-submissions.ts';
import { reviewedGrade } from './review/reviewed-grade.ts';
import type { FoundClass } from './submission/find-submissions.ts';
import { classFolder, raftGo, selectedIn, skeletonGo } from './submission/testdata/class-folder.ts';
import { progress, smallRubric } from './testdata/small-class.ts';
import { beginGrading } from './work/journal.ts';

const testGrading = testOnLinux('grading');

const folder = classFolder();
const setting = { cluster: 'process', rubric: smallRubric } as const;

async function record({ submissions }: FoundClass): Promise<string> {
  const out = folder.path('../grades');
  await using cleanup = new AsyncDisposableStack();
  await beginGrading(cleanup, out, { ...setting, submissions }, () => undefined);
  return out;
}

testGrading('a class whose files were chosen by name keeps that choice until it is regraded', async () => {
  const [first, second] = ['1-7 - A - May 1, 2026 900 AM', '1-7 - A - May 2, 2026 900 AM'];
  const files = {
    [`${first}/raft.go`]: raftGo(),
    [`${second}/raft.go`]: raftGo(),
    'a/raft.py': 'import plumbing\nclass Raft: pass\n',
    'b/lab/raft.go': skeletonGo,
    'b/lab (1)/raft.go': raftGo(),
  };
  const before = await folder.read(files, { byName: true });
  expect(selectedIn(before)).toMatchObject({ [first]: `${first}/raft.go`, b: 'b/lab/raft.go' });
  const lines: string[] = [];
  const options = { out: await record(before), logLine: (line: string) => void lines.push(line) };
  expect(await classSubmissions(folder.path(), options)).toEqual(before);
  expect(lines).toEqual([expect.stringContaining(`${first}, a, b.`)]);

  await record(await classSubmissions(folder.path(), { ...options, regrade: true }));
  const after = await classSubmissions(folder.path(), options);
  expect(selectedIn(after)).toEqual({
    [second]: `${second}/raft.go`,
    a: 'a/raft.py',
    b: 'b/lab (1)/raft.go',
  });
  // The journal must not give the skeleton's results to the work in the same folder.
  expect(after.submissions.at(-1)?.digest).not.toBe(before.submissions.at(-1)?.digest);
});

testGrading('the journal keeps the students, and the doubt that makes a grade provisional', async () => {
  const own = 'A_1_assignsubmission_file';
  const out = await record(
    await folder.read({ [`${own}/x/raft.go`]: raftGo('x'), [`${own}/y/raft.go`]: raftGo('y') }),
  );
  const { gradedClass } = await gradedSoFar(out);
  expect(
    gradedClass?.submissions.map((submission) => reviewedGrade(setting, submission, progress({}))),
  ).toMatchObject([{ name: 'A', review: { state: 'needed', doubts: [{ kind: 'doubtful-choice' }] } }]);
});

testGrading(
  'a class in which the oldest version was graded keeps that choice until it is regraded',
  async () => {
    const files = { 'a/1/raft.go': raftGo('1'), 'a/2/raft.go': raftGo('2'), 'b/raft.go': raftGo() };
    const before = await folder.read(files, { ignoresVersions: true });
    const options = { out: await record(before), logLine: () => undefined };
    expect(selectedIn(await classSubmissions(folder.path(), options)).a).toBe('a/1/raft.go');
    await record(await classSubmissions(folder.path(), { ...options, regrade: true }));
    expect(selectedIn(await classSubmissions(folder.path(), options)).a).toBe('a/2/raft.go');
  },
);

testGrading(
  "a class in which each of Autolab's versions was graded keeps them until it is regraded",
  async () => {
    const ids = ['a@example.org_1_raft.go', 'a@example.org_2_raft.go'];
    const before = await folder.read(Object.fromEntries(ids.map((id) => [id, raftGo(id)])), {
      ignoresAutolab: true,
    });
    const options = { out: await record(before), logLine: () => undefined };
    const graded = async (regrade: boolean): Promise<string[]> =>
      Object.keys(selectedIn(await classSubmissions(folder.path(), { ...options, regrade })));
    expect([await graded(false), await graded(true)]).toEqual([ids, ids.slice(1)]);
  },
);

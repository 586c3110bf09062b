/** A name that a user chose never replaces one of the lab's, nor another of the user's. */
import { mkdir, mkdtempDisposable, readdir, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { gradeSubmission } from '../grade-submission.ts';
import type { Rubric } from '../rubric/rubric.ts';
import { gradeOf } from '../score/grade.ts';
import { findSubmissions } from '../submission/find-submissions.ts';
import {
  examined,
  pass,
  planItem,
  prepared,
  progress,
  rubricOfItems,
  submission,
} from '../testdata/small-class.ts';
import { circumstancesOf, Journal } from '../work/journal.ts';
import type { WorkerPool } from '../work/worker-pool.ts';
import { outputsIn, renderAll } from './outputs.ts';

const info = { title: 'Class', cluster: 'process', workers: [] } as const;
const temporaryFolder = () => mkdtempDisposable(join(tmpdir(), 'raft-lab-names-'));

/** Returns a rubric whose parts have one plan each. The first is worth 1 point, the second 2, and so on. */
function rubricOf(names: readonly (readonly [part: string, item: string])[]): Rubric {
  return rubricOfItems(
    names.map(([name, item], at) => ({
      ...{ name, says: '', needs: [], judgedBy: ['linearizable'] },
      items: [planItem(item, at + 1, [1])],
    })),
  );
}

function fullMarks(id: string, parts: readonly string[] = ['reads']) {
  const outcomes = Object.fromEntries(parts.map((name) => [`${name}/${name}/1`, pass]));
  const rubric = rubricOf(parts.map((name) => [name, name]));
  return gradeOf(rubric, submission({ name: 'Ada' }, id), progress({ ...prepared, ...outcomes }));
}

const header = (renderAll([], info).get('grades.csv') ?? '').trim().split(',');
const columns = header.filter((name) => !name.includes(' '));

test.each([...columns, 'constructor', 'prepare', 'contract', 'rules', 'scores', 'tests'])(
  'a submission, a part and an item may be named %s',
  (name) => {
    const files = renderAll([fullMarks(name, [name, 'other'])], info);
    const [names = [], row = []] = parse(files.get('grades.csv') ?? '');
    expect(new Set(names).size).toBe(header.length + 2);
    expect(row).toEqual([name, 'Ada', '3', '3', '0', 'yes', '1', '2', '', 'digest']);
    expect(names[row.indexOf('1')]).toBe(columns.includes(name) ? `part ${name}` : name);
    const own = (file: string): string => files.get(`submissions/${name}/${file}`) ?? '';
    expect(JSON.parse(own('results.json'))).toMatchObject({ score: 3, tests: [{ score: 1 }, { score: 2 }] });
    expect(JSON.parse(own('prairielearn.json'))).toMatchObject({ score: 1 });
    expect(own('autolab.txt')).toContain(`\n{"scores":{"${name}":1,"other":2}}\n`);
    expect(files.get('junit.xml')).toContain(`<testcase classname="${name}.${name}" name="${name}"/>`);
  },
);

test('items whose hyphenated names are equal keep their runs in different folders', async () => {
  await using folder = await temporaryFolder();
  const out = folder.path;
  const rubric = rubricOf([
    ['log', 'repair-tail'],
    ['log-repair', 'tail'],
    ['exactly-once', 'retries'],
  ]);
  const about = { rubric, cluster: 'process', logLine: () => undefined } as const;
  const runs: string[] = [];
  const pool: Pick<WorkerPool, 'do'> = {
    async do(task, { copy }) {
      await mkdir(copy, { recursive: true });
      if (task.kind === 'plan') runs.push(task.run);
      const outcome = task.kind === 'contract' ? examined() : pass;
      return { response: { kind: 'outcome', outcome }, ms: 1, by: { worker: 'here', widening: 1 } };
    },
  };
  const file = { path: join(out, 'journal.jsonl'), key: Buffer.alloc(32) };
  await using journal = await Journal.open({ ...about, ...file, circumstances: circumstancesOf(about) });
  const { signal } = new AbortController();
  const write = (): Promise<void> => Promise.resolve();
  await gradeSubmission({ ...about, out, copies: out, journal, pool, signal, write }, submission(), 1);
  expect(runs).toEqual(
    ['log.repair-tail-1', 'log-repair.tail-1', 'exactly-once-retries-1'].map(
      (name) => `submissions/ada/runs/${name}`,
    ),
  );
});

test.each([
  ['case', 'Ada', 'ada'],
  ['Unicode normalization', 'Jos\u00e9', 'Jose\u0301'],
])('ids that differ in %s are refused only where they would share a folder', async (_, first, second) => {
  await using folder = await temporaryFolder();
  const grades = [fullMarks(first), fullMarks(second)];
  const [exact, folding] = [join(folder.path, 'exact'), join(folder.path, 'folding')];
  // The link imitates a file system that ignores the difference. On a real one, the link's name is taken.
  await mkdir(join(folding, 'submissions', first), { recursive: true });
  const isExact = await symlink(first, join(folding, 'submissions', second)).then(
    () => true,
    () => false,
  );
  await expect(outputsIn(folding).writeAll(grades, info)).rejects.toMatchObject({ code: 'usage' });
  expect(await readdir(join(folding, 'submissions', first))).toEqual([]);
  if (!isExact) return;
  await outputsIn(exact).writeAll(grades, info);
  expect(await readdir(join(exact, 'submissions'))).toHaveLength(2);
});

async function writeSubmissions(folder: string, paths: readonly string[]): Promise<void> {
  for (const path of paths) {
    await mkdir(join(folder, path), { recursive: true });
    await writeFile(join(folder, path, 'raft-lab.json'), '{"name": "Ada", "command": "./node"}');
  }
}

test.each([
  ['a class', 'submissions', ['submissions/ada', 'submissions/bob']],
  ['a submission', '.', ['ada', 'work']],
])('%s named like a folder of the output is not written into', async (_, directory, paths) => {
  await using folder = await temporaryFolder();
  await writeSubmissions(folder.path, paths);
  const find = (out: string) => findSubmissions(join(folder.path, directory), join(folder.path, out));
  await expect(find('.')).rejects.toMatchObject({ code: 'usage' });
  expect(await find('grades')).toHaveLength(2);
});

test("in a class that was graded into its own folder, the lab's folders are not submissions", async () => {
  await using folder = await temporaryFolder();
  await writeSubmissions(folder.path, ['ada', 'bob', 'work/ada-1', 'unpacked/1', 'submissions/ada']);
  await writeFile(join(folder.path, 'journal.jsonl'), '');
  expect(await findSubmissions(folder.path, folder.path)).toMatchObject([{ id: 'ada' }, { id: 'bob' }]);
});

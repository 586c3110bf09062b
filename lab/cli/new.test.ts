/**
 * Creates a starter project with `raft-lab new`, and runs the next steps that the command prints.
 * `new.long.test.ts` also applies the solution patches.
 */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { startProject, directory, create, run } from './testdata/new-project.ts';

test('the TypeScript starter gets its first task', async () => {
  await startProject('typescript');
});

test('the links in the pages of a starter resolve', () => {
  create('python linked');
  const pages = ['README.md', 'STAGES.md'].map((name) =>
    readFileSync(join(directory, 'linked', name), 'utf8'),
  );
  const links = pages.flatMap((page) =>
    [...page.matchAll(/\]\((?!http)([^)#]+)/g)].map(([, link]) => link ?? ''),
  );
  expect(links.length).toBeGreaterThan(2);
  for (const link of links)
    expect(run(`test -e '${resolve(directory, 'linked', link)}'`)).toMatchObject({ status: 0 });
});

test('rejects a non-empty folder and an unknown language', () => {
  create('python taken');
  expect(create('python taken')).toMatchObject({
    status: 64,
    stdout: '',
    stderr: expect.stringMatching(/taken.*empty/),
  });
  expect(create('cobol other')).toMatchObject({ status: 64, stderr: expect.stringMatching(/cobol.*python/) });
});

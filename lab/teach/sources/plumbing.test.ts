import {
  appendFile,
  cp,
  mkdir,
  mkdtempDisposable,
  readdir,
  readFile,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { expectGolden } from '../../support/testing/golden.ts';
import knownDigests from './plumbing-digests.json' with { type: 'json' };
import { plumbingDigest, readPlumbing, starterProject } from './plumbing.ts';
import { readStarter, readStarters } from './starters.ts';

const starters = await readStarters();
const temporary = () => mkdtempDisposable(join(tmpdir(), 'raft-lab-plumbing-'));

test('later releases will recognize the current plumbing', async () => {
  const files = await Promise.all(starters.map(readPlumbing));
  const digests = new Set([
    ...knownDigests,
    ...files.flatMap((each) => [...each.values()].map(plumbingDigest)),
  ]);
  expectGolden(
    `${JSON.stringify([...digests].toSorted(), undefined, 2)}\n`,
    new URL('plumbing-digests.json', import.meta.url),
  );
});

test.each(starters)('a lone $source becomes a whole project', async (starter) => {
  await using folder = await temporary();
  const source = join(folder.path, starter.source);
  await cp(join(starter.folder, starter.source), source);
  await writeFile(source, 'my work');
  const project = await starterProject(folder.path, starter);
  expect(project).toMatchObject({
    manifest: starter.manifest,
    replaced: expect.arrayContaining(['Dockerfile']),
    edited: [],
  });
  await project.writeInto(folder.path);
  expect(await readFile(source, 'utf8')).toBe('my work');
  expect(await starterProject(folder.path, starter)).toMatchObject({ replaced: [] });
});

test("a student's libraries and modules stay, and other edits are replaced and named", async () => {
  await using folder = await temporary();
  const path = (name: string): string => join(folder.path, name);
  const starter = await readStarter('rust');
  await (await starterProject(folder.path, starter)).writeInto(folder.path);
  await appendFile(path('Cargo.toml'), '# mine\n');
  await appendFile(path('src/main.rs'), 'mod mine;\n');
  await appendFile(path('src/plumbing/rpc.rs'), '// mine\n');
  const project = await starterProject(folder.path, starter);
  await project.writeInto(folder.path);
  expect(project.edited).toEqual(['src/plumbing/rpc.rs']);
  expect(await readFile(path('Cargo.toml'), 'utf8')).toContain('# mine');
  expect(await readFile(path('src/main.rs'), 'utf8')).toContain('mod mine;');
  expect(await readFile(path('src/plumbing/rpc.rs'), 'utf8')).not.toContain('// mine');
});

test('no link leads a read or a write out of the project', async () => {
  await using folder = await temporary();
  const [copy, outside] = [join(folder.path, 'copy'), join(folder.path, 'outside')];
  for (const each of [copy, outside]) await mkdir(each);
  await writeFile(join(outside, 'file'), 'untouched');
  await symlink(outside, join(copy, 'plumbing'));
  await symlink(join(outside, 'file'), join(copy, 'node.py'));
  const starter = await readStarter('python');
  const simulation = { command: 'true', sources: ['plumbing/file'] };
  const project = await starterProject(copy, starter, { ...starter.manifest, simulation });
  await project.writeInto(copy);
  expect(project.manifest).toEqual(starter.manifest);
  expect(await readdir(outside)).toEqual(['file']);
  expect(await readFile(join(outside, 'file'), 'utf8')).toBe('untouched');
});

import { execFileSync } from 'node:child_process';
import { createServer } from 'node:net';
import { chmod, mkdir, mkdtemp, readdir, rename, rm, symlink, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { testWithRawNames } from '../../../support/testing/test-with.ts';
import { contentDigest } from './content-digest.ts';
import { readFolder } from '../../../support/read-folder.ts';
import { findSubmissions } from './find-submissions.ts';
import { missingManifest } from './select-node.ts';
import { isLeftOut } from './read-submission.ts';
import { submissionLimits } from '../../../hosts/project/submission-limits.ts';
import type { Submission } from './submission.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-class-'));
});
afterEach(() => rm(directory, { recursive: true, force: true }));

async function submit(id: string, manifest?: string | Buffer): Promise<void> {
  await mkdir(join(directory, id), { recursive: true });
  if (manifest !== undefined) await writeFile(join(directory, id, 'raft-lab.json'), manifest);
}

async function manifestOf(text: string | Buffer | undefined): Promise<Submission['manifest']> {
  await submit('ada', text);
  const [found] = await findSubmissions(directory, '/elsewhere');
  if (found === undefined) throw new Error('nothing found');
  return found.manifest;
}

describe('a class', () => {
  test('consists of all folders, sorted by name, without files and hidden folders', async () => {
    await submit('eve', '{"name": "Eve", "command": "./node"}');
    await submit('ada', '{"name": "Ada", "image": "ada:1"}');
    await submit('.git');
    await writeFile(join(directory, 'README.md'), '');
    const found = await findSubmissions(directory, '/elsewhere');
    expect(found.map(({ id, manifest }) => [id, 'name' in manifest && manifest.name])).toEqual([
      ['ada', 'Ada'],
      ['eve', 'Eve'],
    ]);
  });

  test('may contain links to folders', async () => {
    await submit('ada', '{"name": "Ada", "image": "ada:1"}');
    await symlink('ada', join(directory, 'ada-again'));
    const found = await findSubmissions(directory, '/elsewhere');
    expect(found.map(({ id }) => id)).toEqual(['ada', 'ada-again']);
    expect(new Set(found.map((submission) => submission.directory)).size).toBe(1);
  });

  test('is a single submission if its folder has a raft-lab.json', async () => {
    await submit('.', '{"name": "Ada", "command": ["node", "main.mjs"]}');
    await submit('src');
    expect(await findSubmissions(directory, '/elsewhere')).toHaveLength(1);
  });

  test('may contain the output folder, but a submission may not', async () => {
    await submit('ada', '{"name": "Ada", "image": "ada:1"}');
    await submit('grades');
    expect(await findSubmissions(directory, join(directory, 'grades'))).toHaveLength(1);
    const inAda = { code: 'usage', message: expect.stringMatching(/ada\/grades .* ada\b.*--out/) };
    await expect(findSubmissions(directory, join(directory, 'ada/grades'))).rejects.toMatchObject(inAda);
    await expect(
      findSubmissions(join(directory, 'ada'), join(directory, 'ada/grades')),
    ).rejects.toMatchObject(inAda);
  });

  test('may not have the output folder in a submission, whichever path has a link', async () => {
    await submit('class/ada', '{"name": "Ada", "image": "ada:1"}');
    await symlink('class', join(directory, 'link'));
    for (const [named, out] of [
      ['link', 'link'],
      ['link', 'class'],
      ['class', 'link'],
    ] as const)
      await expect(
        findSubmissions(join(directory, named), join(directory, out, 'ada/new/grades')),
      ).rejects.toMatchObject({ code: 'usage', message: expect.stringContaining('--out') });
  });

  test('may be larger than the number of files that a process may open', async () => {
    const [count, filesMax] = [600, 200];
    const manifest = '{"name": "Ada", "command": "./node"}';
    await Promise.all(Array.from({ length: count }, (_, at) => submit(`s${at}`, manifest)));
    const module = JSON.stringify(join(import.meta.dirname, 'find-submissions.ts'));
    const program = `
      const { findSubmissions } = await import(${module});
      const found = await findSubmissions(process.argv[1], '/elsewhere');
      console.log(found.filter(({ manifest }) => manifest.name === 'Ada').length);`;
    const limited = `ulimit -n ${filesMax} && exec "$0" "$@"`;
    const node = [process.execPath, '--conditions=raft-lab:source', '--input-type=module', '--eval', program];
    const { NODE_OPTIONS: _, ...env } = process.env;
    const read = execFileSync('/bin/sh', ['-c', limited, ...node, directory], { env, encoding: 'utf8' });
    expect(Number(read)).toBe(count);
  });

  test('that is empty or missing is a usage error', async () => {
    await expect(findSubmissions(directory, '/elsewhere')).rejects.toMatchObject({
      code: 'usage',
      message: expect.stringContaining('docs/reference/grading.md'),
    });
    await expect(findSubmissions(join(directory, 'x'), '/elsewhere')).rejects.toMatchObject({
      code: 'usage',
      cause: { code: 'ENOENT' },
    });
  });
});

describe('a class exported by a learning management system', () => {
  const ada = '{"name": "Ada", "command": "./node"}';
  const out = () => join(directory, 'grades');
  const found = async (folder = '.') =>
    (await findSubmissions(join(directory, folder), out())).map(({ id, manifest }) => [
      id,
      'problem' in manifest ? manifest.problem : manifest.name,
    ]);
  const pack = (folder: string, program: string, ...parameters: string[]) =>
    execFileSync(program, parameters, { cwd: join(directory, folder) });

  test('may have nodes in subfolders', async () => {
    await submit('101', ada);
    await submit('102/my-raft', ada);
    await submit('103/my-raft', ada);
    await submit('103/older', ada);
    expect(await found()).toEqual([
      ['101', 'Ada'],
      ['102', 'Ada'],
      ['103', 'Ada'],
    ]);
  });

  test('may have a wrapper folder around all submissions', async () => {
    await submit('submissions/raft-b', ada);
    await submit('submissions/raft-c/my-raft', ada);
    expect(await found()).toEqual([
      ['raft-b', 'Ada'],
      ['raft-c', 'Ada'],
    ]);
  });

  test('may have archives at the top level, in folders, or in other archives', async () => {
    await submit('packed/my raft', ada);
    pack('packed', 'zip', '-qr', 'raft.zip', 'my raft');
    pack('packed', 'tar', '-czf', '../bob.tar.gz', 'raft.zip');
    pack('packed', 'tar', '-czf', '../packed.tgz', 'my raft');
    await mkdir(join(directory, 'cyd'));
    await rename(join(directory, 'packed/raft.zip'), join(directory, 'cyd/raft.zip'));
    await writeFile(join(directory, 'dan.zip'), 'no zip at all');
    await writeFile(join(directory, 'eve.rar'), '');
    const expected = [
      ['bob.tar.gz', 'Ada'],
      ['cyd', 'Ada'],
      ['dan.zip', expect.stringMatching(/^dan\.zip /)],
      ['eve.rar', expect.stringMatching(/^eve\.rar .*zip.*tar/)],
      ['packed', 'Ada'],
    ];
    expect(await found()).toEqual(expected);
    // The second call reuses the unpacked archives.
    expect(await found()).toEqual(expected);
  });

  test('cannot write outside its folder or exceed the size limit through an archive', async () => {
    await submit('ada', ada);
    await writeFile(join(directory, 'beside'), 'as it was');
    pack('ada', 'tar', '-cPzf', '../up.tar.gz', 'raft-lab.json', '../beside');
    await symlink(directory, join(directory, 'ada/out'));
    pack('ada', 'tar', '-czf', '../link.tar.gz', 'raft-lab.json', 'out');
    await writeFile(join(directory, 'beside'), 'as it is');
    await truncate(join(directory, 'beside'), 2 ** 31);
    pack('.', 'tar', '-cSzf', 'vast.tar.gz', 'beside');
    expect(await found()).toEqual([
      ['ada', 'Ada'],
      ['link.tar.gz', 'Ada'],
      ['up.tar.gz', expect.stringMatching(/^up\.tar\.gz .*\.\.\//)],
      ['vast.tar.gz', expect.stringContaining('1024 MiB')],
    ]);
    expect((await readdir(directory)).toSorted()).toEqual([
      'ada',
      'beside',
      'grades',
      'link.tar.gz',
      'up.tar.gz',
      'vast.tar.gz',
    ]);
  });

  test('may be a single student who forgot raft-lab.json', async () => {
    await mkdir(join(directory, 'eve/src'), { recursive: true });
    await mkdir(join(directory, 'eve/tests'));
    await writeFile(join(directory, 'eve/src/node.py'), '');
    expect(await found('eve')).toEqual([['eve', missingManifest.problem]]);
  });

  test('has Rafts for MIT’s course, which need no raft-lab.json', async () => {
    const raft = 'package raft\n\nimport (\n\t"sync"\n\n\t"6.5840/labrpc"\n)\n';
    await mkdir(join(directory, 'ada/src/raft1'), { recursive: true });
    await writeFile(join(directory, 'ada/src/raft1/raft.go'), raft);
    await mkdir(join(directory, 'bob'));
    await writeFile(join(directory, 'bob/raft.go'), 'package raft\n');
    const submissions = await findSubmissions(directory, out());
    expect(submissions.map(({ manifest }) => manifest)).toEqual([
      { name: 'ada', course: 'src/raft1' },
      missingManifest,
    ]);
  });
});

describe('a raft-lab.json', () => {
  test.each([
    [undefined, new RegExp(`^${missingManifest.problem}$`)],
    ['', /^raft-lab\.json: .*empty/],
    ['{"name": ', /^raft-lab\.json:1: /],
    ['{\n"name": "Ada",\n"comand": "./node"\n}', /^raft-lab\.json:3: comand: /m],
    ['{\n"name": "",\n"command": "./node"\n}', /^raft-lab\.json:2: name: /],
    ['{"name": "Ada"}', /command, image, dockerfile/],
    ['{"name": "Ada", "image": "a", "dockerfile": "Dockerfile"}', /image and dockerfile/],
    ['{"name": "Ada", "command": []}', /^raft-lab\.json:1: command: /],
  ])('%j is graded with its error message', async (text, problem) => {
    expect(await manifestOf(text)).toEqual({ problem: expect.stringMatching(problem) });
  });

  test('may be saved in a Windows Unicode encoding, but not in a legacy code page', async () => {
    const text = '\uFEFF{"name": "Zoë",\r\n"command": "./node"}\r\n';
    expect(await manifestOf(text)).toMatchObject({ name: 'Zoë' });
    expect(await manifestOf(Buffer.from(text, 'utf16le'))).toMatchObject({ name: 'Zoë' });
    expect(await manifestOf(Buffer.from(text.slice(1), 'latin1'))).toEqual({
      problem: expect.stringMatching(/^raft-lab\.json .*UTF-8/),
    });
  });

  test('may name both an image and a command, for machines without containers', async () => {
    expect(
      await manifestOf('{"name": "Ada", "command": "./node", "dockerfile": "Dockerfile"}'),
    ).toHaveProperty('name');
  });
});

describe('a malformed submission', () => {
  const good = '{"name": "Ada", "command": "./node"}';
  const odd = () => join(directory, 'odd');
  const laughs = Array.from({ length: 12 }, (_, at) => `a${at}: &a${at} [${`*a${at - 1},`.repeat(9)}]`);

  /** Returns the problem of the submission `odd`, and checks that the other submission is unaffected. */
  async function problemOfOdd(): Promise<string> {
    await submit('ada', good);
    const [ada, strange, ...others] = await findSubmissions(directory, '/elsewhere');
    expect(ada?.manifest).toHaveProperty('name', 'Ada');
    expect(others).toEqual([]);
    if (strange === undefined || !('problem' in strange.manifest)) throw new Error('no problem was reported');
    return strange.manifest.problem;
  }

  test.each([
    ['an alias without an anchor', '{"name": *nobody}', /^raft-lab\.json: Unresolved alias/],
    [
      'exponentially expanding aliases',
      ['a: &a-1 [x]', ...laughs].join('\n'),
      /^raft-lab\.json: Excessive alias count/,
    ],
    ['too many bytes', `{"name": "${'x'.repeat(20_000)}"}`, /20012.*16384/],
    [
      'a name of two lines',
      String.raw`{"name": "Ada\nEve", "command": "./node"}`,
      /^raft-lab\.json:1: name: /,
    ],
  ])('has a raft-lab.json with %s', async (_, manifest, problem) => {
    await submit('odd', manifest);
    expect(await problemOfOdd()).toMatch(problem);
  });

  test('has a file larger than memory', async () => {
    await submit('odd', good);
    await writeFile(join(odd(), 'core'), '');
    await truncate(join(odd(), 'core'), 3 * 2 ** 30);
    expect(await problemOfOdd()).toMatch(/1024 MiB.*core.*3072/);
  });

  testWithRawNames()('has a name that is not UTF-8', async () => {
    await submit('odd', good);
    await writeFile(Buffer.from(`${odd()}/caf\xe9`, 'latin1'), '');
    expect(await problemOfOdd()).toMatch(/caf%E9.*UTF-8/);
  });

  test.each(['raft-lab.json', 'control'])(
    'has a pipe as %s, which does not block the grader',
    async (name) => {
      await submit('odd');
      execFileSync('mkfifo', [join(odd(), name)]);
      expect(await problemOfOdd()).toMatch(new RegExp(`^${name} .*pipe`));
    },
  );

  test('has a socket', async () => {
    await submit('odd', good);
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(join(odd(), 'control'), resolve));
    try {
      expect(await problemOfOdd()).toMatch(/^control .*socket/);
    } finally {
      server.close();
    }
  });

  test('links raft-lab.json to a file of the host, whose content is not revealed', async () => {
    await writeFile(join(directory, 'secret'), 'the-secret: of the host');
    await submit('odd');
    await symlink(join(directory, 'secret'), join(odd(), 'raft-lab.json'));
    const problem = await problemOfOdd();
    expect(problem).toMatch(/^raft-lab\.json .*link/);
    expect(problem).not.toContain('secret');
  });

  test('has links to the outside, which are not followed', async () => {
    await submit('ada', good);
    await symlink('/dev/zero', join(directory, 'ada', 'endless'));
    await symlink('/', join(directory, 'ada', 'host'));
    expect(await findSubmissions(directory, '/elsewhere')).toMatchObject([
      { id: 'ada', manifest: { name: 'Ada' } },
    ]);
  });

  testWithRawNames()('has a folder name that is not UTF-8, and is listed without losing points', async () => {
    await submit('ada', good);
    await mkdir(Buffer.from(`${directory}/jos\xe9`, 'latin1'));
    await submit('jos%E9', good);
    const found = await findSubmissions(directory, '/elsewhere');
    expect(found.map(({ id }) => id)).toEqual(['ada', 'jos%25E9', 'jos%E9']);
    expect(found.at(-1)?.manifest).toEqual({
      problem: expect.stringMatching(/jos%E9.*UTF-8/),
      cause: 'lab',
    });
  });

  test('has a name that is too long for an id, and gets a shortened one', async () => {
    await submit('é'.repeat(127), good);
    const [found] = await findSubmissions(directory, '/elsewhere');
    expect(found?.id).toMatch(/^é{30}~[0-9a-f]{16}$/);
    expect(found?.manifest).toHaveProperty('name');
  });
});

describe('the digest of a folder', () => {
  const digest = async () =>
    contentDigest(directory, await readFolder(directory, submissionLimits, isLeftOut));

  test('ignores folders that tools create', async () => {
    await writeFile(join(directory, 'a'), '1');
    const before = await digest();
    await mkdir(join(directory, '__pycache__'));
    await writeFile(join(directory, '__pycache__', 'a.pyc'), '');
    expect(await digest()).toBe(before);
  });

  test('changes with a name, content, mode or link target', async () => {
    const seen = new Set<string>();
    const file = join(directory, 'a');
    await writeFile(file, '1');
    seen.add(await digest());
    await writeFile(file, '2');
    seen.add(await digest());
    await chmod(file, 0o755);
    seen.add(await digest());
    await symlink('a', join(directory, 'b'));
    seen.add(await digest());
    await rm(join(directory, 'b'));
    await symlink('c', join(directory, 'b'));
    seen.add(await digest());
    await rm(join(directory, 'b'));
    await rm(file);
    await writeFile(join(directory, 'b'), '2');
    seen.add(await digest());
    expect(seen.size).toBe(6);
  });
});

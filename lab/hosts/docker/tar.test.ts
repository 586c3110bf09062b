import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { filesInTar, tarArchive } from './tar.ts';

const cwd = mkdtempSync(join(tmpdir(), 'raft-lab-tar-'));
afterAll(() => rmSync(cwd, { recursive: true }));

test.each(['ustar', 'pax'])(
  'replaces a file with a long name in a %s archive, and keeps its mode',
  async (format) => {
    const name = `${format}/${'d'.repeat(70)}/${'f'.repeat(70)}`;
    const path = join(cwd, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, 'x'.repeat(600), { mode: 0o600 });
    symlinkSync('elsewhere', join(cwd, format, 'link'));
    const files = await filesInTar(execFileSync('tar', [`--format=${format}`, '-cf', '-', format], { cwd }));
    expect(files.map((file) => [file.name, file.content.length])).toEqual([[name, 600]]);
    const input = await tarArchive(files.map((file) => ({ ...file, content: Buffer.from('new') })));
    execFileSync('tar', ['-xf', '-'], { cwd, input });
    expect([readFileSync(path, 'utf8'), statSync(path).mode & 0o777]).toEqual(['new', 0o600]);
  },
);

test('a member keeps a long name, its mode, a large owner and its link', async () => {
  const name = 'n'.repeat(150);
  const file = { name, content: Buffer.from('key'), mode: 0o600, uid: 1_234_567_890, gid: 7 };
  const empty = { name: 'empty', content: Buffer.alloc(0), mode: 0, modifiedMs: 5_000 };
  const input = await tarArchive([file, { name: 'link', link: name }, { name: 'folder' }, empty]);
  expect(execFileSync('tar', ['--numeric-owner', '-tvf', '-'], { input }).toString()).toMatch(
    /^-rw------- .*1234567890\W+7 +3 .* n{150}\nl.* link -> n{150}\ndrwxrwxrwx .* folder\/?\n-{10} .* empty\n$/,
  );
  expect(await filesInTar(input)).toMatchObject([file, empty]);
});

import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { readFieldMap } from './mapping.ts';
import type { FieldMap } from './overlay.ts';

async function fieldMapIn(content: string | Buffer): Promise<FieldMap> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-hints-'));
  await writeFile(join(folder.path, 'fields.yaml'), content);
  return await readFieldMap(join(folder.path, 'fields.yaml'));
}

test('reads the UTF-16 of Windows PowerShell', async () => {
  expect(await fieldMapIn(Buffer.from('\uFEFFArgs.A: term\r\nArgs.B: TODO\r\n', 'utf16le'))).toEqual({
    'Args.A': 'term',
  });
});

test.each(['Args.B: term;', 'B: term', 'Args.B:', 'Args.A: ignored'])(
  'names the line of %s',
  async (line) => {
    await expect(fieldMapIn(`Args.A: term\n${line}\n`)).rejects.toMatchObject({
      code: 'usage',
      problems: [{ line: 2 }],
    });
  },
);

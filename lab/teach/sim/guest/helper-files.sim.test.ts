/** A student's further files remember nothing from an earlier node in the same process. */
import { appendFile, mkdir, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { buildGuest, edited, writeSolution } from '../../tutorial/testing/solution.ts';
import { exitsEarly } from '../simulator/examine-guest.ts';

const python = 'uses = []\ndef use():\n    uses.append(1)\n    assert len(uses) == 1\n';
const script = 'let uses = 0; const use = () => { if (uses++ > 0) throw new Error("kept"); };';
const inPackage = {
  'mine/__init__.py': '',
  'mine/once.py': python,
  'raft.py': 'from mine import once\nonce.use()',
};
const imported = (name: string, exported: string) => ({
  [`mine/${name}`]: `${script} ${exported} use;`,
  'raft.ts': `import use from './mine/${name}'; use();`,
});

test.each<{ name: string; language: string; added: Record<string, string>; isFormer?: true }>([
  { name: 'a package', language: 'python', added: inPackage },
  { name: 'a package that the loader misses', language: 'python', added: inPackage, isFormer: true },
  {
    name: 'folders without __init__.py',
    language: 'python',
    added: { 'a/b/once.py': python, 'raft.py': 'from a.b import once\nonce.use()' },
  },
  { name: 'a JavaScript module', language: 'typescript', added: imported('once.js', 'export default') },
  { name: 'an .mts file', language: 'typescript', added: imported('once.mts', 'export default') },
  { name: 'CommonJS', language: 'typescript', added: imported('once.cjs', 'module.exports =') },
])('$language: $name', async ({ language, added, isFormer }) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-helpers-'));
  await writeSolution(language, folder.path, '1.1');
  for (const [path, text] of Object.entries(added)) {
    await mkdir(dirname(join(folder.path, path)), { recursive: true });
    await appendFile(join(folder.path, path), `${text}\n`);
  }
  if (isFormer) {
    const loader = join(folder.path, 'simulation/loader.py');
    await writeFile(
      loader,
      edited(await readFile(loader, 'utf8'), 'del sys.modules[name]', 'sys.modules.pop("raft", None)'),
    );
  }
  const { program } = await buildGuest(folder.path);
  expect([await exitsEarly(program), await exitsEarly(program)]).toEqual([false, false]);
});

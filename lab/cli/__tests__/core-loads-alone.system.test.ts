/** Records the modules that all processes of a command load. `.dependency-cruiser.cjs` checks the imports themselves. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { referenceCommand, referenceNodeDirectory } from '../../hosts/reference-node.ts';
import { labRoot } from '../../support/lab-root.ts';
import { shellWord } from '../../support/shell-word.ts';
import { testOnLinux } from '../../support/testing/test-with.ts';
import { withVariables } from '../../support/testing/with-variables.ts';
import { folder, interruptAt, raftLab, testSingleNode } from '../testdata/command-line.ts';

const hook = pathToFileURL(join(import.meta.dirname, '../testdata/record-modules.mjs')).href;
const lab = `${pathToFileURL(join(labRoot, 'lab')).href}/`;

/** Returns the command's output, and its modules by their paths in `lab/`. */
async function recorded<Output>(command: (cwd: string) => Promise<Output>) {
  const cwd = await folder();
  const file = join(cwd, 'modules.txt');
  using _ = withVariables({ NODE_OPTIONS: `--import=${hook}`, LOADED_MODULES: file });
  const output = await command(cwd);
  const urls = (await readFile(file, 'utf8')).split('\n');
  const modules = urls.filter((url) => url.startsWith(lab)).map((url) => url.slice(lab.length));
  return {
    ...output,
    modules,
    libraries: urls.flatMap((url) => /\/node_modules\/([^/]+)/.exec(url)?.[1] ?? []),
    ofParts: modules.filter((path) => /^(conformance|sim|teach)\//.test(path)),
  };
}

test('the help of verify loads none of the engine', async () => {
  const { exitCode, modules, libraries } = await recorded((cwd) => raftLab(['verify', '--help'], cwd));
  expect(exitCode).toBe(0);
  expect(libraries).toContain('commander');
  expect(libraries).not.toContain('zod');
  expect(modules).toContain('cli/verify-options.ts');
  expect(modules.filter((path) => !/^(cli|support)\//.test(path)).length).toBeLessThan(15);
});

test('the command of make jepsen loads no part', async () => {
  const flags = ['--reference', '--nodes', '3', '--time', '2', '--nemesis', 'partition', '--seed', '1'];
  const { modules, ofParts } = await recorded((cwd) => raftLab(['test', ...flags], cwd));
  expect(modules).toContain('check/verdict.ts');
  expect(ofParts).toEqual([]);
});

test('explaining a failed run loads no part', async () => {
  const { exitCode, ofParts } = await recorded((cwd) => testSingleNode(cwd, 'reads-are-stale'));
  expect([exitCode, ofParts]).toEqual([1, []]);
});

testOnLinux('a store in a network of its own')(
  'verify of a store without a peer protocol loads only the API checks and the list of scenarios',
  async () => {
    const adapter = join(labRoot, 'bench/yaml-power/reference.yaml');
    const node = referenceCommand(process.execPath, await referenceNodeDirectory(), undefined)
      .map(shellWord)
      .join(' ');
    const { stdout, modules, ofParts } = await recorded(async (cwd) => {
      await writeFile(join(cwd, 'known.yaml'), '- property: available\n  reason: A known stall.\n');
      const flags = ['--cmd', node, '--adapter', adapter, '--expected-failures', 'known.yaml', '--for', '2s'];
      // All suites are loaded before the first stage, and the stage `cluster` is the run of the tests above.
      return raftLab(['verify', ...flags, '--cluster', 'process'], cwd, interruptAt('search'));
    });
    expect(stdout).toMatch(/api .* checks passed[^]*search/);
    expect(modules).toContain('conformance/api/index.ts');
    expect(ofParts.filter((path) => !/^(?:conformance\/api|sim)\//.test(path))).toEqual([]);
  },
);

/**
 * Installs Raft Lab into an empty folder, once from the tarball of `make pack` and once from a git URL. Each
 * installation is tested with the project's pinned Node.js version and with Node.js 20. Needs access to an
 * npm registry.
 */
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { retryTest } from '../support/testing/retry-test.ts';
import { nodes } from './testdata/nodes.ts';

// Installing takes a minute, and several on a busy machine.
jest.setTimeout(1_800_000);

/**
 * The exit codes that an overloaded machine can cause. A run is retried for these, but never for a violation.
 */
const inconclusiveExitCodes = [3, 4];
const attemptsMax = 3;

const root = resolve(import.meta.dirname, '../..');
const directory = mkdtempSync(join(tmpdir(), 'raft-lab-installed-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/**
 * Returns an environment like a user's: the PATH starts with the folder of `node`, and has no `node_modules`
 * folder.
 */
function environment(node: string): NodeJS.ProcessEnv {
  const { PATH = '', HOME } = process.env;
  const path = [dirname(node), ...PATH.split(delimiter).filter((folder) => !folder.includes('node_modules'))];
  return { HOME, PATH: path.join(delimiter) };
}

function run(
  command: string,
  { cwd, node = process.execPath, env = {} }: { cwd: string; node?: string; env?: NodeJS.ProcessEnv },
): { readonly status: number | null; readonly output: string } {
  const { status, stdout, stderr } = spawnSync('bash', ['-c', command], {
    cwd,
    encoding: 'utf8',
    env: { ...environment(node), ...env },
  });
  return { status, output: stdout + stderr };
}

function succeed(...args: Parameters<typeof run>): string {
  const { status, output } = run(...args);
  if (status !== 0) throw new Error(`${args[0]} exited with ${status}:\n${output}`);
  return output;
}

/**
 * Commits the working tree to a new repository, and returns its git URL. Also creates the branch from which
 * the checker (porcupine-ts) is installed on its own.
 */
function repository(): string {
  const cloned = join(directory, 'repository');
  const files = succeed('git ls-files -z --cached --others --exclude-standard', { cwd: root });
  for (const file of new Set(files.split('\0')))
    if (file !== '') cpSync(join(root, file), join(cloned, file), { recursive: true, force: true });
  const author = { GIT_AUTHOR_NAME: 'test', GIT_AUTHOR_EMAIL: 'test@localhost' };
  const env = { ...author, GIT_COMMITTER_NAME: 'test', GIT_COMMITTER_EMAIL: 'test@localhost' };
  succeed('git init -q . && git add -A && git commit -qm all', { cwd: cloned, env });
  succeed('tools/checker-branch.sh', { cwd: root, env: { ...env, GIT_DIR: join(cloned, '.git') } });
  return `git+file://${cloned}`;
}

const sources = [
  {
    source: 'the tarball',
    addresses: () => ['raft-lab', 'porcupine-ts'].map((name) => join(root, `.cache/packs/${name}-0.1.0.tgz`)),
  },
  {
    source: 'the git URL',
    addresses: () => {
      const address = repository();
      return [address, `${address}#porcupine-ts`];
    },
  },
];

beforeAll(() => {
  succeed('make --silent pack', { cwd: root });
});

describe.each(sources)('installed from $source', ({ source, addresses }) => {
  const project = join(directory, source.replaceAll(' ', '-'));
  beforeAll(() => {
    mkdirSync(project);
    const packages = [...addresses(), 'jest@30', '@jest/globals@30']
      .map((address) => `'${address}'`)
      .join(' ');
    succeed(`npm install --no-audit --no-fund ${packages}`, { cwd: project, node: nodes.at(-1)?.node ?? '' });
  });

  test('the exports have type declarations', () => {
    writeFileSync(
      join(project, 'types.mts'),
      `import { generatePlan, type Plan } from 'raft-lab';
      import { startCluster, type TestCluster } from 'raft-lab/jest';
      import { checkOperations, register, type CheckResult } from 'porcupine-ts';
      export const plan: Plan = generatePlan({ seed: 1, nodes: 3, durationMs: 1_000, kinds: [], rate: 10 });
      export const cluster: Promise<TestCluster> = startCluster({ nodes: 3 });
      export const result: CheckResult = checkOperations(register({ initial: '' }), []);
      // @ts-expect-error: without types, this would compile.
      checkOperations(1);
      // @ts-expect-error: as above
      startCluster(1);`,
    );
    writeFileSync(
      join(project, 'types.cts'),
      `import porcupine = require('porcupine-ts');
      export const result: porcupine.CheckResult = porcupine.checkOperations(porcupine.register({ initial: '' }), []);
      // @ts-expect-error: without types, this would compile.
      porcupine.checkOperations(1);`,
    );
    const types = `--typeRoots ${join(root, 'node_modules/@types')} --types node`;
    const options = `--noEmit --strict --skipLibCheck --module node20 --target es2024 --lib es2024,esnext.disposable ${types}`;
    const compiler = join(root, 'node_modules/typescript/bin/tsc');
    expect(run(`node ${compiler} ${options} types.mts types.cts`, { cwd: project })).toEqual({
      status: 0,
      output: '',
    });
  });

  test('every relative import resolves to a file', () => {
    const built = join(project, 'node_modules/raft-lab/dist');
    const files = readdirSync(built, { recursive: true, encoding: 'utf8' });
    const lost = files
      .filter((file) => file.endsWith('.js'))
      .flatMap((file) => {
        const code = readFileSync(join(built, file), 'utf8');
        const imports = [...code.matchAll(/\b(?:from|import) ?\(?'(\.[^']+)'/g)].map(([, path = '']) => path);
        return imports.filter((path) => !existsSync(join(built, dirname(file), path)));
      });
    expect(files.length).toBeGreaterThan(100);
    expect(lost).toEqual([]);
  });

  describe.each(nodes)('on $name', ({ name, node }) => {
    const user = { cwd: project, node };

    test('raft-lab test passes', async () => {
      const { status, output } = await retryTest(attemptsMax, () => {
        const result = run('npx raft-lab test --time 15', user);
        expect(inconclusiveExitCodes).not.toContain(result.status);
        return Promise.resolve(result);
      });
      expect(output).toMatch(/^PASS /m);
      expect(status).toBe(0);
    });

    test('the drill of a new node prints the first task', () => {
      const folder = `node-${name.replaceAll(' ', '-')}`;
      succeed(`npx raft-lab new python ${folder}`, user);
      const drill = run("npx raft-lab drill --cmd 'python3 node.py'", { cwd: join(project, folder), node });
      expect(drill.output).toContain('Begin here');
      expect(drill.status).toBe(1);
    });

    test('a Jest test with raft-lab/jest passes', () => {
      writeFileSync(
        join(project, 'cluster.test.mjs'),
        `import { expect, test } from '@jest/globals';
        import { runWorkload, startCluster } from 'raft-lab/jest';
        test('three nodes are linearizable', async () => {
          const cluster = await startCluster({ nodes: 3 });
          try {
            expect(await runWorkload(cluster, { durationMs: 2_000 })).toBeLinearizable();
          } finally {
            await cluster[Symbol.asyncDispose]();
          }
        }, 120_000);`,
      );
      const jestOptions = `--testMatch '**/*.test.mjs'`;
      const { status, output } = run(`npx jest ${jestOptions}`, {
        ...user,
        env: { NODE_OPTIONS: '--experimental-vm-modules' },
      });
      expect(output).toContain('1 passed, 1 total');
      expect(status).toBe(0);
    });

    test('porcupine-ts works with import, with require and as a command', () => {
      const check = `console.log(checkOperations(register({ initial: 0 }), []).verdict)`;
      const imported = `import { checkOperations, register } from 'porcupine-ts'; ${check}`;
      const required = `const { checkOperations, register } = require('porcupine-ts'); ${check}`;
      for (const [type, code] of [
        ['module', imported],
        ['commonjs', required],
      ] as const)
        expect(succeed(`node --input-type=${type} --eval "${code}"`, user)).toBe('linearizable\n');
      expect(succeed('npx porcupine-ts --help', user)).toMatch(/^porcupine-ts check FILE/);
    });
  });
});

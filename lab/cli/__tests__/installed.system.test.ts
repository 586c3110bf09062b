/** Every way to install the lab. Needs access to an npm registry. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { actionsOn, commandsOf, GuideProject } from '../../../docs/__tests__/testing/guide-project.ts';
import { writeService } from '../../../examples/mit/services/write-service.ts';
import { describeWithEngine } from '../../hosts/docker/testing/test-engine.ts';
import { describeLayer } from '../../sim/counterexamples/layer.ts';
import { labDigest } from '../../support/lab-version.ts';
import { retryIf, retryTest } from '../../support/testing/retry-test.ts';
import { testWithWasm } from '../../teach/raftgo/testing/test-with-wasm.ts';
import { inconclusiveExitCode } from '../exit-codes.ts';
import { nodeOf } from '../testdata/node-of.ts';
import { checkout, createCheckout, directory, root, tarball } from '../testdata/scratch-checkout.ts';
import {
  failedPropertiesIn,
  run,
  runUntilFailure,
  succeed,
  userEnvironment,
} from '../testdata/user-shell.ts';
import { expectPlayground } from '../testdata/visit-playground.ts';
import { sampled } from '../../support/testing/sampled.ts';

const attemptsMax = 3;

const withEngine = await describeWithEngine();
const jestGuide = actionsOn('test/jest.md');
const [install = ''] = commandsOf(jestGuide, /^npm install /);

/** An import without a semicolon is Go source in a string. */
const importPattern = /(?:^(?:import|export) .*\bfrom |^import (?=.*;$)|\bimport\()['"]([^'"]+)['"]/gm;

const sources = [
  {
    source: 'the tarball',
    lab: tarball('raft-lab'),
    checker: `git+file://${checkout}#porcupine-ts`,
  },
  {
    source: 'the git URL',
    lab: `git+file://${checkout}`,
    checker: tarball('porcupine-ts'),
  },
];

// The targets reuse the build of `npm pack`.
beforeAll(() =>
  createCheckout(
    'npm pack --pack-destination .. && make --silent --old-file=build checker-branch package-branch',
  ),
);

test('npm pack in a fresh clone writes the same tarball as make pack', () => {
  const packed = tarball('raft-lab');
  succeed(`cmp '${packed}' '${basename(packed)}'`, { cwd: directory });
});

test("npm pack refuses a file that is not the lab's own, and names the fix", () => {
  const file = 'examples/solved/ann.patch';
  writeFileSync(join(checkout, file), '');
  const result = run('npm pack', { cwd: checkout });
  rmSync(join(checkout, file));
  expect(result).toEqual({ status: 1, output: expect.stringMatching(/ann\.patch\n.*make pack/) });
});

test('a checkout runs the lab without the tools for tests, checks and the site', async () => {
  succeed('./raft-lab verify --reference --only one-vote', { cwd: checkout });
  await expectPlayground('./raft-lab', { cwd: checkout, env: userEnvironment() });
  succeed('make playground', { cwd: checkout });
  const tools = ['jest', '@jest', 'eslint', 'vitepress'];
  expect(tools.filter((name) => existsSync(join(checkout, 'node_modules', name)))).toEqual([]);
});

test('the branch "package" installs the same files as the tarball', () => {
  const cwd = join(directory, 'from-branch');
  mkdirSync(cwd);
  succeed(`npm install --prefix . 'git+file://${checkout}#package'`, {
    cwd,
    // Saves compiling the optional native code.
    env: { NODE_GYP_FORCE_PYTHON: 'false' },
  });
  const packed = succeed(`tar -tzf '${tarball('raft-lab')}'`, { cwd })
    .trim()
    .split('\n');
  const isInstalled = (file: string): boolean =>
    existsSync(join(cwd, file.replace(/^package/, 'node_modules/raft-lab')));
  expect(packed.filter((file) => !isInstalled(file))).toEqual([]);
  succeed('npx raft-lab verify --reference --only one-vote', { cwd });
});

describe.each(sampled(sources))('installed from $source', ({ source, lab, checker }) => {
  const project = join(directory, source.replaceAll(' ', '-'));
  const built = join(project, 'node_modules/raft-lab/dist');
  /** A project inside `project` that installs the checker on its own. */
  const checkerProject = join(project, 'checker');
  let installOutput: string;
  beforeAll(() => {
    mkdirSync(checkerProject, { recursive: true });
    // Without Python, node-gyp cannot compile the optional native code. The lab must work all the same.
    const user = { env: { LAB: lab, NODE_GYP_FORCE_PYTHON: 'false' } };
    installOutput = succeed(install, { ...user, cwd: project });
    succeed(`npm install --prefix . '${checker}'`, { cwd: checkerProject });
  });

  test('every library supports this Node', () => {
    expect(installOutput).not.toContain('EBADENGINE');
  });

  test('npm knows the libraries, and the package contains only our own', () => {
    const { dependencies } = JSON.parse(succeed('npm ls --json --depth 1 --silent', { cwd: project })) as {
      dependencies: Record<string, { dependencies: object }>;
    };
    expect(Object.keys(dependencies['raft-lab']?.dependencies ?? {})).toEqual(
      expect.arrayContaining(['dockerode', 'express', 'jest', 'testcontainers', 'toxiproxy-node-client']),
    );
    expect(readdirSync(join(built, 'node_modules'))).toEqual(['@raft-lab', 'porcupine-ts']);
  });

  test('the package has the course, its diagrams and its solutions', () => {
    const files = succeed("git ls-files docs/learn docs/zh/learn 'docs/pictures/*.svg' examples/solved", {
      cwd: checkout,
    })
      .trim()
      .split('\n');
    expect(files).toContain('docs/pictures/lab-1.svg');
    expect(files.filter((file) => !existsSync(join(built, '..', file)))).toEqual([]);
  });

  testWithWasm()("the package has the lab's Raft, on which it proves a key-value service's bug", async () => {
    const cwd = `${project}-service`;
    await writeService(cwd, 'kvraft', 'forgets-retries');
    const verify = 'verify src/kvraft --only kv-snapshots/retry-after-restart --json';
    expect(run(`${project}/node_modules/.bin/raft-lab ${verify}`, { cwd })).toEqual({
      status: 1,
      output: expect.stringContaining(describeLayer({ layer: 'service' }) ?? 'a layer'),
    });
  });

  test('the package shares a grading queue with the checkout that it was built from', () => {
    const code = `import('./support/lab-version.js').then(({ labDigest }) => console.log(labDigest()))`;
    expect(succeed(`node --eval "${code}"`, { cwd: built })).toBe(`${labDigest()}\n`);
  });

  test('the exports have type declarations', () => {
    writeFileSync(
      join(checkerProject, 'types.mts'),
      `import { adapterFor, type Adapter } from 'raft-lab';
      import { startCluster, type TestCluster } from 'raft-lab/jest';
      import { checkOperations, register, type CheckResult } from 'porcupine-ts';
      export const adapter: Promise<Adapter> = adapterFor('etcd');
      export const cluster: Promise<TestCluster> = startCluster({ nodes: 3 });
      export const result: CheckResult = checkOperations(register({ initial: '' }), []);
      // @ts-expect-error: without types, this would compile.
      checkOperations(1);
      // @ts-expect-error: as above
      startCluster(1);`,
    );
    writeFileSync(
      join(checkerProject, 'types.cts'),
      `import porcupine = require('porcupine-ts');
      export const result: porcupine.CheckResult = porcupine.checkOperations(porcupine.register({ initial: '' }), []);
      // @ts-expect-error: without types, this would compile.
      porcupine.checkOperations(1);`,
    );
    const types = `--typeRoots ${join(root, 'node_modules/@types')} --types node`;
    const options = `--noEmit --strict --skipLibCheck --module node20 --target es2024 --lib es2024,esnext.disposable ${types}`;
    const compiler = join(root, 'node_modules/typescript/bin/tsc');
    expect(run(`node ${compiler} ${options} types.mts types.cts`, { cwd: checkerProject })).toEqual({
      status: 0,
      output: '',
    });
  });

  test.each(sampled(['commonjs', 'node16']))('TypeScript 5 finds the types with --module %s', (module) => {
    writeFileSync(
      join(project, 'types.ts'),
      `import { expect } from '@jest/globals';
      import { adapterFor } from 'raft-lab';
      import { runWorkload } from 'raft-lab/jest';
      import { startCluster } from 'raft-lab/testkit';
      export async function check(): Promise<void> {
        expect(await runWorkload(await startCluster())).toBeLinearizable();
      }
      // @ts-expect-error: without types, this would compile.
      adapterFor(1);`,
    );
    const options = `--noEmit --strict --esModuleInterop --module ${module} --target es2022 --types node`;
    expect(run(`npx --yes --package typescript@5 tsc ${options} types.ts`, { cwd: project })).toEqual({
      status: 0,
      output: '',
    });
  });

  test('every import resolves to a file, or to a library that loads', () => {
    const imports = readdirSync(built, { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.js') && !file.startsWith('teach/web/tutorial/site/'))
      .flatMap((file) => {
        const found = readFileSync(join(built, file), 'utf8').matchAll(importPattern);
        return [...found].map(([, path = '']) => ({ folder: join(built, dirname(file)), path }));
      });
    const relative = imports.filter(({ path }) => path.startsWith('.'));
    expect(relative.length).toBeGreaterThan(100);
    expect(relative.filter(({ folder, path }) => !existsSync(join(folder, path)))).toEqual([]);

    // Jest provides @jest/globals, and only a checkout uses esbuild and marked.
    const names = imports
      .map(({ path }) => path)
      .filter((path) => !/^(\.|@jest\/globals$|esbuild$|marked$)/.test(path));
    expect(names).toEqual(expect.arrayContaining(['bullmq', 'testcontainers', 'pino']));
    const code = [...new Set(names)].map((name) => `import '${name}';`).join('');
    succeed(`node --input-type=module --eval "${code}"`, { cwd: built });
  });

  describe('on Node 20', () => {
    const node = nodeOf(20);
    const user = { cwd: project, node };

    test("the command line runs, and the project's own scripts keep their Node", () => {
      succeed(`npx raft-lab --version && npm pkg set scripts.version-of-node='node --version'`, user);
      expect(succeed('npm run --silent version-of-node', user)).toBe(succeed(`${node} --version`, user));
    });

    test('raft-lab-exec runs a command on Node 26', () => {
      expect(succeed('npx raft-lab-exec node --version', user)).toMatch(/^v26\./m);
    });

    test.each(['import', 'require'])('%s of the library points to raft-lab-exec', (load) => {
      expect(run(`node --eval "${load}('raft-lab')"`, user)).toEqual({
        status: 1,
        output: expect.stringContaining('raft-lab-exec'),
      });
    });
  });

  describe('as a user', () => {
    const user = { cwd: project };

    test('raft-lab test passes', async () => {
      const { status, output } = await retryTest(attemptsMax, () => {
        const result = run('npx raft-lab test --nodes 3 --time 8', user);
        retryIf(result.status === inconclusiveExitCode, `inconclusive\n${result.output}`);
        return result;
      });
      expect(output).toMatch(/^PASS /m);
      expect(status).toBe(0);
    });

    test('raft-lab playground serves its page', () =>
      expectPlayground('node_modules/.bin/raft-lab', { cwd: project, env: userEnvironment() }));

    test('a new node gets a link to its first step', () => {
      const folder = 'new-node';
      succeed(`npx raft-lab new typescript ${folder}`, user);
      const verify = run('npx raft-lab verify', { cwd: join(project, folder) });
      // Otherwise, the next `raft-lab test` in the project would find this node.
      rmSync(join(project, folder), { recursive: true });
      expect(verify.output).toContain('becomes-candidate');
      const page = /\S+(?=#substep-11a-)/.exec(verify.output)?.[0] ?? 'no link';
      expect(existsSync(resolve(project, folder, page))).toBe(true);
      expect(verify.status).toBe(3);
    });

    test.each(['import', 'require'])('%s loads the library and the testkit', (load) => {
      const { status, output } = run(`node --eval "${load}('raft-lab'); ${load}('raft-lab/testkit')"`, user);
      expect({ status, output }).toMatchObject({ status: 0 });
    });

    test('porcupine-ts works with import, with require and as a command', () => {
      const check = `console.log(checkOperations(register({ initial: 0 }), []).verdict)`;
      const imported = `import { checkOperations, register } from 'porcupine-ts'; ${check}`;
      const required = `const { checkOperations, register } = require('porcupine-ts'); ${check}`;
      for (const [type, code] of [
        ['module', imported],
        ['commonjs', required],
      ] as const)
        expect(succeed(`node --input-type=${type} --eval "${code}"`, { cwd: checkerProject })).toBe(
          'linearizable\n',
        );
      for (const cwd of [project, checkerProject])
        expect(succeed('npx porcupine-ts --help', { cwd })).toMatch(/^porcupine-ts check FILE/);
    });
  });

  // This comes last, because `raft-lab test` in the project would find the guide's node.
  withEngine('docs/test/jest.md', () => {
    const guide = new GuideProject(project);
    afterAll(() => guide.removeImage());

    test('can be followed, with a node that does not forward', async () => {
      await guide.copyNode();
      await guide.follow(jestGuide.filter((action) => !('command' in action) || action.command !== install));
    });

    test('its first test fails with the stale read that the manual plants', async () => {
      guide.plantBug();
      const [build = '', jest = ''] = commandsOf(jestGuide, /^(?:docker|npx) /);
      const result = await runUntilFailure(() => guide.run(`${build} && ${jest}`));
      expect(result).toEqual({ status: 1, output: expect.stringMatching(/store\/\S+\/report\.html/) });
      expect(result.output).not.toMatch(/TS151\d+/);
      expect(failedPropertiesIn(project)).toContain('linearizable');
    });
  });
});

test('installing only the runtime removes no tools', () => {
  const commands = succeed('make --dry-run --always-make node_modules/.installed-runtime', { cwd: root });
  const install = commands.split('\n').find((line) => line.includes('npm '));
  const output = succeed(`${install} --dry-run --json`, { cwd: root });
  // npm lists the planned changes as text before the JSON.
  expect(JSON.parse(output.slice(output.indexOf('{')))).toMatchObject({ remove: [] });
});

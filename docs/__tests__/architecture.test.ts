import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from '@jest/globals';

const root = resolve(import.meta.dirname, '../..');
const config = join(root, '.dependency-cruiser.cjs');
const { forbidden } = createRequire(import.meta.url)(config) as {
  forbidden: { name: string; to: { path?: string } }[];
};

/** For each dependency-cruiser rule, a sample file with an import that violates the rule. */
const planted: Record<string, { file: string; imports: string }> = {
  ...Object.fromEntries(
    forbidden.flatMap(({ name, to }) => {
      const folder = /^(.+)-imports-only-downwards$/.exec(name)?.[1];
      const higher = /(\w+)\)\/$/.exec(to.path ?? '')?.[1];
      return folder === undefined
        ? []
        : [[name, { file: `${folder}/up.ts`, imports: `../${higher}/main.ts` }]];
    }),
  ),
  'entry-points-reach-a-part-through-its-index': {
    file: 'lab/prepare/x.ts',
    imports: '../sim/stages/main.ts',
  },
  'entry-points-load-a-part-on-demand': { file: 'lab/prepare/y.ts', imports: '../sim/index.ts' },
  'steps-load-only-for-a-plan-that-has-some': { file: 'lab/run/e.ts', imports: './schedule/main.ts' },
  'no-cycles': { file: 'lab/run/a.ts', imports: './b.ts' },
  'checker-imports-nothing': { file: 'checker/model.ts', imports: 'node:fs' },
  'checker-imports-no-package-of-ours': { file: 'checker/cli/main.ts', imports: '../../workloads/index.ts' },
  'workloads-import-only-the-checker': { file: 'workloads/registers.ts', imports: '../lab/index.ts' },
  'node-imports-nothing-of-ours': { file: 'node/main.ts', imports: '../checker/index.ts' },
  'core-imports-nothing': { file: 'node/core/raft.ts', imports: '../registers/map.ts' },
  'only-sim-imports-node': { file: 'lab/cli/main.ts', imports: '../../node/index.ts' },
  'docker-clients-only-in-the-docker-cluster': { file: 'lab/hosts/process/x.ts', imports: 'dockerode' },
  'one-module-loads-testcontainers': { file: 'lab/hosts/docker/x.ts', imports: 'testcontainers' },
  'express-only-in-http-servers': { file: 'lab/check/x.ts', imports: 'express' },
  'run-uses-only-the-cluster-interface': {
    file: 'lab/run/nemesis/x.ts',
    imports: '../../hosts/process/x.ts',
  },
  'entry-points-test-only-through-stages': {
    file: 'lab/testkit/x.ts',
    imports: '../conformance/fixture/real-time-fixture.ts',
  },
  'verdicts-never-touch-a-cluster': { file: 'lab/results/report/x.ts', imports: '../../run/a.ts' },
  'grades-never-touch-a-cluster': { file: 'lab/teach/grade/score/x.ts', imports: '../../../run/a.ts' },
  'grading-jobs-never-score': { file: 'lab/teach/grade/jobs/x.ts', imports: '../score/y.ts' },
  'packages-have-one-entry-point': { file: 'workloads/x.ts', imports: '../checker/model.ts' },
  'only-tests-import-tests': { file: 'lab/run/c.ts', imports: './d.test.ts' },
};
const otherFiles: Record<string, string> = {
  'lab/run/b.ts': "import './a.ts';",
  'lab/run/d.test.ts': '',
  'lab/run/schedule/main.ts': '',
  'lab/index.ts': '',
  'lab/hosts/project/main.ts': '',
  'lab/explain/marks/main.ts': '',
  'lab/teach/grade/main.ts': '',
  'lab/teach/sim/simulator/main.ts': '',
  'lab/teach/grade/score/y.ts': '',
  'lab/conformance/fixture/real-time-fixture.ts': '',
  'lab/formats/history/main.ts': '',
  'lab/results/serve/main.ts': '',
  'lab/conformance/stages/main.ts': '',
  'lab/sim/stages/main.ts': '',
  'lab/sim/index.ts': '',
  'lab/teach/web/tutorial/main.ts': '',
  'node/index.ts': '',
  'node/registers/map.ts': '',
  'workloads/index.ts': '',
  'checker/index.ts': '',
  'node_modules/dockerode/index.js': '',
  'node_modules/express/index.js': '',
  'node_modules/testcontainers/index.js': '',
  'tsconfig.json': '{}',
};

let project: string;
let violated: Set<string>;

beforeAll(async () => {
  project = await mkdtemp(join(tmpdir(), 'raft-lab-imports-'));
  const files = {
    ...otherFiles,
    ...Object.fromEntries(Object.values(planted).map(({ file, imports }) => [file, `import '${imports}';`])),
  };
  for (const [file, text] of Object.entries(files)) {
    await mkdir(dirname(join(project, file)), { recursive: true });
    await writeFile(join(project, file), text);
  }
  violated = await violatedRules(project);
});

afterAll(() => rm(project, { recursive: true, force: true }));

async function violatedRules(directory: string): Promise<Set<string>> {
  const depcruise = join(root, 'node_modules/dependency-cruiser/bin/dependency-cruiser.mjs');
  const packages = ['checker', 'workloads', 'node', 'lab'];
  const { stdout } = await promisify(execFile)(
    process.execPath,
    [depcruise, ...packages, '--config', config, '--output-type', 'json'],
    {
      cwd: directory,
      maxBuffer: 64 * 2 ** 20,
      // dependency-cruiser exits with the number of violations, so a non-zero exit code is expected.
    },
  ).catch((error: unknown) => error as { stdout: string });
  const { summary } = JSON.parse(stdout) as { summary: { violations: { rule: { name: string } }[] } };
  return new Set(summary.violations.map(({ rule }) => rule.name));
}

test.each(forbidden.map(({ name }) => name))('a violation of %s is reported', (name) => {
  expect(planted).toHaveProperty(name);
  expect(violated).toContain(name);
});

/**
 * Returns the modules that a file imports, as paths from the repository root. For an import of a workspace
 * package, the path is the package's folder.
 */
async function importsOf(file: string): Promise<string[]> {
  const source = await readFile(join(root, file), 'utf8');
  return [...source.matchAll(/from '([^']+)'/g)].map(([, name = '']) =>
    name.startsWith('.') ? join(dirname(file), name) : name.replace('@raft-lab/', ''),
  );
}

test('each file in the walkthrough of ARCHITECTURE.md is imported by an earlier file', async () => {
  const text = await readFile(join(root, 'ARCHITECTURE.md'), 'utf8');
  const [, section = ''] = /## A run, file by file\n(.*?)\n## /s.exec(text) ?? [];
  const [first = '', ...others] = [...section.matchAll(/`([\w/-]+\/[\w-]+\.ts)`/g)].map(
    ([, file = '']) => file,
  );
  expect(others.length).toBeGreaterThan(10);
  const reachable = new Set(await importsOf(first));
  for (const file of others) {
    expect([...reachable]).toContain(reachable.has(dirname(file)) ? dirname(file) : file);
    for (const imported of await importsOf(file)) reachable.add(imported);
  }
});

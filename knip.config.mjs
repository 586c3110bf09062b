import { readFileSync } from 'node:fs';

const manifestIn = (folder) =>
  JSON.parse(readFileSync(new URL(`${folder}/package.json`, import.meta.url), 'utf8'));
const shared = {
  ...manifestIn('tools').devDependencies,
  ...manifestIn('tools/browser').devDependencies,
  ...manifestIn('tools/runtime').dependencies,
};
const tests = '**/*.{test,conformance}.ts';

/** @type {import('knip').KnipConfig} */
export default {
  // The development tools and the links to our own packages are declared once, in tools/. Every workspace
  // may use them. The scripts start the compiler by its path.
  ignoreDependencies: [...Object.keys(shared), 'typescript-native'].filter(
    (name) => !['knip', 'typescript', '@types/node'].includes(name) && !/^@?jest[/-]/.test(name),
  ),
  workspaces: {
    '.': {
      entry: [
        '*.config.mjs',
        'oxlint.config.ts',
        '.dependency-cruiser.cjs',
        `{bench,docker,docs,examples,lab}/${tests}`,
        'bench/**/*.ts',
        'docs/pictures/make-pictures.ts',
        'docs/.vitepress/{config,make-parts,theme/index}.ts',
        'examples/ci/{jest.config.mjs,tests/*.test.ts}',
        'examples/hostile/**/*.mjs',
        'examples/{own-api,rqlite,workloads}/*.ts',
        'examples/released/{run,etcd/serializable}.ts',
        'examples/starters/typescript/{node,plumbing/index,simulation/main}.ts',
        'lab/cli/{start,start-command}.cjs',
        'lab/results/report/page/theme-switch.ts',
        'lab/**/main.ts',
        'lab/sim/stages/reference-worker.ts',
        'lab/teach/stages/search-worker.ts',
        'lab/teach/web/tutorial/worker/*-worker.ts',
        'lab/teach/web/runtime/worker/{node-built-ins,polyfills}.ts',
        'lab/**/testdata/*.{ts,mjs}',
      ],
      // These projects have their own dependencies.
      ignore: ['examples/runners/**', 'lab/formats/migrate/testdata/**'],
      // Only the packages in `node` and `workloads` import these. They are declared here too, because those
      // packages are published as part of the lab.
      ignoreDependencies: ['pino', 'pure-rand'],
      ignoreBinaries: [
        'cc',
        'chrt',
        'patch',
        'dpkg-query',
        'etcd',
        'mount',
        'redis-server',
        'script',
        'sinfo',
        'taskset',
        'unshare',
        'umount',
      ],
    },
    tools: {
      entry: [
        '*.mjs',
        'nohup.cjs',
        '{clean-store,pack,prepack}.ts',
        'test/{filter,globals,pools,reporter,run-file}.ts',
        tests,
      ],
    },
    checker: { entry: ['cli/main.ts', 'visualize/page/main.ts', 'workers/thread.ts', tests] },
    workloads: { entry: [tests] },
    node: { entry: [tests], includeEntryExports: true, ignoreBinaries: ['mount', 'umount'] },
  },
  ignoreExportsUsedInFile: true,
};

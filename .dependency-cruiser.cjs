/** The import rules. `docs/__tests__/architecture.test.ts` violates each of them once and expects it to be reported. */

/** The folders of `lab`, lowest first. Each may import only the ones before it. The core ends with `stages`. */
const layers = [
  'support',
  'search',
  'scenario',
  'formats',
  'os',
  'adapters',
  'network',
  'disks',
  'cluster',
  'hosts',
  'check',
  'run',
  'explain',
  'results',
  'stages',
  'conformance',
  'sim',
  'teach',
  'prepare',
  'testkit',
  'jest',
  'cli',
];

/** The parts of some layers, lowest first. Each part may import only the ones before it. */
const sublayers = {
  formats: ['plan', 'history'],
  hosts: ['supervisor', 'process', 'compose', 'docker', 'project'],
  conformance: [
    'api',
    'harness',
    'crash',
    'cases',
    'steps',
    'fixture',
    'reproducer',
    'report',
    'shrink',
    'stages',
  ],
  explain: ['diagram', 'story', 'marks'],
  results: ['report', 'run-store', 'serve'],
  sim: ['world', 'clocked', 'cluster', 'reference', 'simulator', 'stepped', 'counterexamples', 'stages'],
  teach: ['raftgo', 'sources', 'sim', 'stages', 'tutorial', 'web', 'grade'],
  'teach/sim': ['machine', 'guest', 'go', 'program', 'simulator'],
  'teach/web': ['runtime', 'playground', 'tutorial'],
};

/** The parts that plug into the core. */
const parts = '^lab/(conformance|sim|teach)/';
const partIndexes = '^lab/(conformance|conformance/api|sim|teach)/index\\.ts$';
const entryPoints = '^lab/(prepare|testkit|jest|cli)/';
/** The commands and functions that exist only for a part, and so may import all of it. */
const entryPointsOfParts = [
  '^lab/cli/handout/',
  '^lab/cli/(grade-command|grade-slurm|grade-worker|new-command|playground-command|verify-rubric|verify-steps)\\.ts$',
  '^lab/cli/(list-cases|replay-reproducers|shrink|shrink-to-scenario|simulated-run)\\.ts$',
  '^lab/testkit/(replay-reproducer|run-conformance-tests)\\.ts$',
];
const coreEntryPoints = { path: entryPoints, pathNot: [...entryPointsOfParts, '\\.test\\.ts$'] };

function importsOnlyDownwards(parent, folders) {
  return folders.slice(0, -1).map((folder, index) => ({
    name: `${parent}/${folder}-imports-only-downwards`,
    from: { path: `^${parent}/${folder}/`, pathNot: '\\.(test|conformance)\\.ts$' },
    to: { path: `^${parent}/(${folders.slice(index + 1).join('|')})/` },
  }));
}

module.exports = {
  forbidden: [
    ...importsOnlyDownwards('lab', layers),
    ...Object.entries(sublayers).flatMap(([layer, folders]) => importsOnlyDownwards(`lab/${layer}`, folders)),
    {
      name: 'entry-points-reach-a-part-through-its-index',
      from: coreEntryPoints,
      to: { path: parts, pathNot: partIndexes },
    },
    {
      name: 'entry-points-load-a-part-on-demand',
      from: coreEntryPoints,
      to: { path: [partIndexes, ...entryPointsOfParts], dependencyTypesNot: ['dynamic-import', 'type-only'] },
    },
    {
      name: 'steps-load-only-for-a-plan-that-has-some',
      from: { pathNot: '^lab/run/(schedule/|load-schedule\\.ts$)' },
      to: { path: '^lab/run/schedule/' },
    },
    {
      name: 'no-cycles',
      from: {},
      to: { circular: true },
    },
    {
      name: 'checker-imports-nothing',
      from: {
        path: '^checker/',
        pathNot:
          '\\.(test|property)\\.ts$|\\.test\\.ts$|^checker/(cli|workers|testing/golden\\.ts$|build\\.mjs$)',
      },
      to: { pathNot: '^checker/' },
    },
    {
      name: 'checker-imports-no-package-of-ours',
      from: { path: '^checker/' },
      to: { path: '^(workloads|node|lab)/' },
    },
    {
      name: 'workloads-import-only-the-checker',
      from: { path: '^workloads/' },
      to: { path: '^(node|lab)/' },
    },
    {
      name: 'node-imports-nothing-of-ours',
      from: { path: '^node/' },
      to: { path: '^(checker|workloads|lab)/' },
    },
    {
      name: 'core-imports-nothing',
      from: { path: '^node/core/', pathNot: '\\.test\\.ts$' },
      to: { pathNot: '^node/core/' },
    },
    {
      name: 'only-sim-imports-node',
      from: { path: '^lab/', pathNot: '^lab/(sim|teach/web/playground)/' },
      to: { path: '^node/' },
    },
    {
      name: 'docker-clients-only-in-the-docker-cluster',
      from: { path: '^lab/', pathNot: '^lab/hosts/docker/' },
      to: { path: 'node_modules/(testcontainers|dockerode)/' },
    },
    {
      name: 'one-module-loads-testcontainers',
      from: { path: '^lab/hosts/docker/', pathNot: '^lab/hosts/docker/testcontainers\\.ts$|\\.test\\.ts$' },
      to: { path: 'node_modules/testcontainers/', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'express-only-in-http-servers',
      from: {
        path: '^(lab|node)/',
        pathNot: '^(node/http|lab/network/proxy|lab/results/serve)/|\\.test\\.ts$|/testdata/',
      },
      to: { path: 'node_modules/express/' },
    },
    {
      name: 'run-uses-only-the-cluster-interface',
      from: { path: '^lab/run/' },
      to: { path: '^lab/hosts/' },
    },
    {
      name: 'entry-points-test-only-through-stages',
      from: {
        path: '^lab/(cli|teach/(tutorial|web/tutorial|grade)|testkit|jest)/',
        pathNot: '\\.test\\.ts$',
      },
      to: {
        path: [
          '^lab/results/(run-store/run-into|report/write-reports)\\.ts$',
          '^lab/run/run\\.ts$',
          '^lab/conformance/(api/(cluster-fixture|shared-cluster)|fixture/real-time-fixture|reproducer/replay)\\.ts$',
          '^lab/sim/cluster/simulate-plan\\.ts$',
          '^lab/teach/sim/(simulator/program-cases|program/simulate-program)\\.ts$',
          '^lab/(stages/testbed/real|sim/stages/virtual)-host\\.ts$',
          '^lab/hosts/choose-cluster\\.ts$',
        ],
        dependencyTypesNot: ['type-only'],
      },
    },
    {
      name: 'verdicts-never-touch-a-cluster',
      from: { path: '^lab/(check|explain|results/report)/', pathNot: '\\.test\\.ts$' },
      to: { path: '^lab/(os|adapters|network|disks|cluster|hosts|run)/' },
    },
    {
      name: 'grades-never-touch-a-cluster',
      from: { path: '^lab/teach/grade/(score|outputs)/', pathNot: '\\.test\\.ts$' },
      to: { path: '^lab/(os|adapters|network|disks|cluster|hosts|run)/' },
    },
    {
      name: 'grading-jobs-never-score',
      from: { path: '^lab/teach/grade/(jobs|work|queue)/', pathNot: '\\.test\\.ts$' },
      to: { path: '^lab/teach/grade/score/', reachable: true },
    },
    {
      name: 'packages-have-one-entry-point',
      from: { path: '^(checker|workloads|node|lab)/' },
      to: {
        path: '^(checker|workloads|node|lab)/(?!index\\.ts$)',
        pathNot: ['^$1/', '^node/(core|http|mutants|registers|runtime|storage|transport|variants)/'],
      },
    },
    {
      name: 'only-tests-import-tests',
      from: { pathNot: '\\.(test|conformance)\\.ts$' },
      to: { path: '\\.test\\.ts$' },
    },
  ].map((rule) => ({ severity: 'error', ...rule })),
  options: {
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '(^|/)(dist|store|testdata)/' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      conditionNames: ['raft-lab:source', 'import', 'node', 'default', 'types'],
      exportsFields: ['exports'],
    },
  },
};

// The rules that need no types, whose results can be cached by file. oxlint.config.ts has the others.
import nodePlugin from 'eslint-plugin-n';
import tseslint from 'typescript-eslint';
import manifest from './package.json' with { type: 'json' };

/** Modules that bring time, randomness or I/O into code that must be pure. */
const impureModules = ['node:*', 'fs', 'net', 'http', 'crypto', 'child_process'];
const impureGlobals = ['setTimeout', 'setInterval', 'setImmediate', 'performance', 'fetch', 'process'];

const restrictedSyntax = [
  { selector: 'TSEnumDeclaration', message: 'Use a union of literals.' },
  { selector: 'ExportDefaultDeclaration', message: 'Export a name.' },
  {
    selector:
      'CallExpression[callee.name="readdir"] > ObjectExpression:has([key.name="recursive"]):has([key.name="withFileTypes"])',
    message: 'This follows symlinks. Use entriesUnder (lab/support/entries-under.ts).',
  },
];

/**
 * Matches four words in a row. The rule below uses it to detect sentences in the arguments of Jest matchers.
 */
const sentence = '/[a-z]+,? [a-z]+,? [a-z]+,? [a-z]+/i';
const sentenceInMatcher = {
  selector: `CallExpression[callee.property.name=/^to(Be|Equal|StrictEqual|Match|Contain|Throw|Have)/] :matches(Literal[raw=${sentence}], TemplateElement[value.raw=${sentence}]):not(.callee *)`,
  message: 'Assert a rule, node, code or value. Golden files cover the wording.',
};

/** Matches the last argument of a test or a hook. */
const ownTimeout = {
  selector:
    'CallExpression:matches([callee.name=/^(test|before|after)(With.*|On.*|All|Each)?$/], [callee.property.name="concurrent"], [callee.callee.property.name="each"]) > :function + :matches(Literal, Identifier, BinaryExpression)',
  message: 'Use the timeout of jest.config.mjs: a test must not fail because the machine is busy.',
};

export default tseslint.config(
  {
    ignores: [
      '**/dist/',
      '**/node_modules/',
      'store/',
      '.cache/',
      'examples/runners/',
      'lab/formats/migrate/testdata/',
    ],
  },
  ...tseslint.configs.strict,
  ...tseslint.configs.stylistic,
  {
    rules: {
      '@typescript-eslint/consistent-type-definitions': ['error', 'interface'],
      '@typescript-eslint/no-unused-vars': [
        'error',
        { argsIgnorePattern: '^_', varsIgnorePattern: '^_', caughtErrorsIgnorePattern: '^_' },
      ],
      'no-restricted-syntax': ['error', ...restrictedSyntax],
    },
  },
  {
    files: ['node/core/**/*.ts', 'checker/**/*.ts', 'workloads/**/*.ts'],
    ignores: [
      '**/*.test.ts',
      'checker/cli/**',
      'checker/workers/**',
      'checker/time-limit.ts',
      'checker/testing/golden.ts',
    ],
    rules: {
      'no-restricted-imports': ['error', { patterns: impureModules }],
      'no-restricted-globals': ['error', ...impureGlobals],
      'no-restricted-properties': [
        'error',
        { object: 'Math', property: 'random', message: 'Randomness is passed in.' },
        { object: 'Date', property: 'now', message: 'Time is passed in.' },
      ],
    },
  },
  {
    files: ['lab/**/*.ts'],
    ignores: [
      // The files that set `hasAdapter`, record it, and migrate it.
      'lab/hosts/supervisor/supervised-cluster.ts',
      'lab/run/run.ts',
      'lab/formats/migrate/history.ts',
      // The files that word a remedy or a link about the adapter's file.
      'lab/check/{progress/stalls,properties/skips,properties/status/equal-hashes}.ts',
      'lab/conformance/api/{report-api,failure,run-check}.ts',
    ],
    rules: {
      'no-restricted-properties': [
        'error',
        { property: 'hasAdapter', message: 'Ask for a guarantee (lab/formats/history/guarantees.ts).' },
      ],
    },
  },
  {
    // Users' tests load the library on their own Node, which may be older than the pinned one.
    files: ['{checker,lab,node,workloads}/**/*.ts'],
    ignores: [
      'lab/cli/**',
      'lab/teach/web/playground/**',
      'lab/teach/web/*/worker/**',
      '**/page/**',
      '**/*.test.ts',
      '**/{testdata,testing}/**',
    ],
    plugins: { n: nodePlugin },
    rules: {
      'n/no-unsupported-features/node-builtins': [
        'error',
        { version: manifest.engines.node, allowExperimental: true },
      ],
    },
  },
  {
    files: ['**/*.test.ts', '**/*.conformance.ts', '**/{testdata,testing}/*-tests.ts'],
    rules: {
      'no-restricted-syntax': ['error', ...restrictedSyntax, sentenceInMatcher, ownTimeout],
    },
  },
  {
    // The files that test a timeout, rely on one to detect quadratic work, or belong to a project with Jest's
    // default.
    files: [
      'lab/jest/cluster.system.test.ts',
      'lab/**/large-{logs,traces}.test.ts',
      'examples/own-api/*.test.ts',
    ],
    rules: { 'no-restricted-syntax': ['error', ...restrictedSyntax, sentenceInMatcher] },
  },
  {
    // Students fill in the empty handlers.
    files: ['examples/starters/typescript/raft.ts'],
    rules: { '@typescript-eslint/no-unused-vars': 'off', '@typescript-eslint/no-empty-function': 'off' },
  },
  {
    // Other tools load these by their default export.
    files: ['*.config.ts', 'tools/test/{pools,reporter,run-file}.ts', '**/*.mjs', '**/*.cjs'],
    rules: { 'no-restricted-syntax': 'off' },
  },
  {
    files: ['**/*.cjs'],
    rules: { '@typescript-eslint/no-require-imports': 'off' },
  },
);

// The rules of typescript-eslint that need types. Oxlint runs them on TypeScript 7, in a small part of ESLint's time.
import { defineConfig } from 'oxlint';
import tseslint from 'typescript-eslint';

const prefix = '@typescript-eslint/';
const presets = [...tseslint.configs.strictTypeCheckedOnly, ...tseslint.configs.stylisticTypeCheckedOnly]
  .flatMap(({ rules = {} }) => Object.entries(rules))
  .filter(([name]) => name.startsWith(prefix))
  .map(([name, setting]) => [name.replace(prefix, 'typescript/'), setting] as const);

export default defineConfig({
  plugins: ['typescript'],
  categories: { correctness: 'off' },
  ignorePatterns: ['**/*.{js,mjs,cjs}', 'examples/class/', 'examples/runners/', 'compat/testdata/'],
  rules: {
    ...Object.fromEntries(presets),
    'typescript/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
    'typescript/restrict-template-expressions': [
      'error',
      { allowNumber: true, allowBoolean: true, allowNullish: true },
    ],
    'typescript/no-confusing-void-expression': ['error', { ignoreArrowShorthand: true }],
    'typescript/no-unnecessary-condition': ['error', { allowConstantLoopConditions: true }],
  },
  overrides: [
    {
      files: ['**/*.test.ts', '**/*.conformance.ts', '**/{testdata,testing}/*-tests.ts'],
      rules: {
        'typescript/no-floating-promises': ['error', { allowForKnownSafeCalls: ['test', 'it', 'describe'] }],
      },
    },
    // These tests use deprecated names on purpose, as programs written for earlier releases do.
    { files: ['compat/programs.test.ts'], rules: { 'typescript/no-deprecated': 'off' } },
  ],
});

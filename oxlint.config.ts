// The rules of typescript-eslint that need types. Oxlint runs them on TypeScript 7, in a small part of ESLint's time.
import { defineConfig } from 'oxlint';
import tseslint from 'typescript-eslint';

const prefix = '@typescript-eslint/';
const unknownToOxlint = ['no-unsafe-in', 'no-unused-destructure-type-properties'].map(
  (name) => prefix + name,
);
const presets = [...tseslint.configs.strictTypeCheckedOnly, ...tseslint.configs.stylisticTypeCheckedOnly]
  .flatMap(({ rules = {} }) => Object.entries(rules))
  .filter(([name]) => name.startsWith(prefix) && !unknownToOxlint.includes(name))
  .map(([name, setting]) => [name.replace(prefix, 'typescript/'), setting] as const);

export default defineConfig({
  plugins: ['typescript'],
  categories: { correctness: 'off' },
  ignorePatterns: [
    '**/*.{js,mjs,cjs}',
    'examples/class/',
    'examples/runners/',
    'lab/formats/migrate/testdata/',
  ],
  rules: {
    ...Object.fromEntries(presets),
    'typescript/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
    'typescript/restrict-template-expressions': [
      'error',
      { allowNumber: true, allowBoolean: true, allowNullish: true },
    ],
    'typescript/no-confusing-void-expression': ['error', { ignoreArrowShorthand: true }],
    // Zod's `NEVER` is such a value, and the types of Node declare `process` as an interface, not as an EventEmitter.
    'typescript/no-unsafe-never': 'off',
    'typescript/no-unsafe-class-instance-assignment': 'off',
    // An annotation may be for the reader.
    'typescript/no-unnecessary-type-annotations': 'off',
    'typescript/no-unnecessary-condition': ['error', { allowConstantLoopConditions: true }],
  },
  overrides: [
    {
      files: ['**/*.test.ts', '**/*.conformance.ts', '**/{testdata,testing}/*-tests.ts'],
      rules: {
        'typescript/no-floating-promises': ['error', { allowForKnownSafeCalls: ['test', 'it', 'describe'] }],
      },
    },
  ],
});

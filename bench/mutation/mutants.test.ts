import { expect, test } from '@jest/globals';
import { joinMutants, selectMutant } from './course-module.ts';
import { applyEdit } from './edit.ts';
import { identify, type Mutant } from './mutants.ts';
import { summarize } from './summary.ts';
import { typescriptEdits } from './typescript-edits.ts';

const mutantsIn = (source: string): Mutant[] => identify(typescriptEdits('a.ts', source), () => source);

test('each operator changes one place, and leaves assertions alone', () => {
  const source = 'if (a < b && c) f(a + 1);';
  expect(
    mutantsIn(source)
      .map((mutant) => applyEdit(source, mutant))
      .toSorted(),
  ).toEqual([
    'if ((a < b && c) || true) f(a + 1);',
    'if (a < b && c) f(a + 0);',
    'if (a < b && c) {}',
    'if (a < b && true) f(a + 1);',
    'if (a <= b && c) f(a + 1);',
    'if (true && c) f(a + 1);',
  ]);
  expect(mutantsIn('assert(a < b);')).toEqual([]);
});

test('ids are distinct, and survive new lines and other functions', () => {
  const idsOf = (source: string): string[] =>
    mutantsIn(source)
      .filter(({ scope }) => scope === 'f')
      .map(({ id }) => id);
  const ids = idsOf('function f() { g(); g(); }');
  expect(new Set(ids).size).toBe(2);
  expect(idsOf('function e() { g(); }\nfunction f() {\n  g();\n  g();\n}')).toEqual(ids);
});

test('joined mutants nest, and a program without the selector is rejected', () => {
  const source = 'f(a < b + 1)';
  const mutants = mutantsIn(source).map((mutant) => ({ ...mutant, id: String(mutant.start) }));
  expect(joinMutants(source, mutants)).toBe(
    'if !is0 { f((is2 && (a <= b + 1) || !is2 && (a < b + oneUnless[is10]*1))) }',
  );
  expect(() => selectMutant(new Uint8Array(64), 'control')).toThrow('selected mutant');
});

test('only a failure of a harmful mutant is a kill', () => {
  const mutants = mutantsIn('f(); g(); h();').map((mutant, at) => ({
    ...mutant,
    id: `m${at}`,
    isHarmful: at < 2,
    reason: '',
  }));
  const trial = { stage: 'conformance', detail: '', seconds: 2 } as const;
  const summary = summarize(mutants, [
    { ...trial, id: 'm0', outcome: 'passed' },
    { ...trial, id: 'm0', outcome: 'killed', stage: 'simulation' },
    { ...trial, id: 'm1', outcome: 'inconclusive' },
    { ...trial, id: 'm2', outcome: 'killed' },
  ]);
  expect(summary).toEqual({
    harmful: 2,
    killed: 1,
    killsByStage: { conformance: 0, simulation: 1 },
    secondsToKill: { median: 4, max: 4 },
    survivors: [expect.stringMatching(/^m1 /)],
  });
});

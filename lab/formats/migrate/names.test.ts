import { expect, test } from '@jest/globals';
import { contractSections } from '../../conformance/api/catalogue.ts';
import { currentImage, formerMutants, formerSections } from './names.ts';
import { nodeRecordSchema } from '../../results/run-store/node-record.ts';
import { mutants } from '../../support/mutants.ts';

test('every former name maps to a current name, and is not reused', () => {
  const names = mutants.map(({ name }) => name);
  for (const [then, now] of formerMutants) {
    expect(names).toContain(now);
    expect(names).not.toContain(then);
  }
  for (const [then, now] of formerSections) {
    expect(contractSections).toContain(now);
    expect(contractSections).not.toContain(then);
  }
});

test('a stored node record gets the current name of its mutant', () => {
  const stored = { kind: 'reference', mutant: 'no-sessions' };
  expect(nodeRecordSchema.shape.node.parse(stored)).toEqual({ ...stored, mutant: 'applies-twice' });
});

test("only the tags of the lab's own images stand for each other", () => {
  expect(currentImage('lab:1', 'lab:2', 'lab:')).toBe('lab:2');
  expect(currentImage('etcd:1', 'lab:2', 'lab:')).toBe('etcd:1');
  expect(currentImage('lab:1', 'etcd:2', 'lab:')).toBe('lab:1');
});

/** Tests the loading of raft.ts. `lab/teach/web/tutorial/checks.browser.system.test.ts` runs whole nodes in a browser. */
import { crc32 as nodeCrc32 } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { GuestEnded } from '../../../sim/guest/guest.ts';
import { crc32, unavailable } from './node-built-ins.ts';
import { loadTypeScript } from './typescript-guest.ts';

const start = { event: 'start', now: 0, id: 'n1', electionMs: [1, 2], seed: 1, journal: [] };

/** Starts a node whose constructor has these statements on line 3. */
function run(statements: string, firstLine = ''): { printed: string; ended: unknown } {
  const guest = loadTypeScript(`${firstLine}\nexport class Raft { constructor() {\n${statements}\n} }`)();
  let printed = '';
  try {
    guest.exchange(JSON.stringify(start), (text) => (printed += text));
    return { printed, ended: undefined };
  } catch (error) {
    if (!(error instanceof GuestEnded)) throw error;
    return { printed, ended: error.how };
  }
}

test.each([
  ['a syntax error', '\n\nlet a = ;', 3],
  ['a name that is declared twice', 'let a;\nlet a;', 2],
  ['a type that is imported as a value', "import {\n  ME,\n  Entry,\n} from './plumbing/index.ts';", 3],
  ['another module', "\nimport { readFileSync } from 'node:fs';", 2],
  ['an enum', '\nenum Role { Leader }', 2],
  ['a parameter property', 'class A {\n  constructor(private a: number) {}\n}', 2],
  ['a default export', 'export default class Raft {}', 1],
  ['a file without the class', 'class Raft {}', undefined],
])('refuses %s, with its line', (_, source, line) => {
  expect(() => loadTypeScript(source)).toThrow(expect.objectContaining({ name: 'SourceProblem', line }));
});

test('loops of all forms keep their meaning', () => {
  const loops = [
    'let n = 0;',
    'outer: for (const a of [1, 2]) for (;;) { n += a; continue outer; }',
    'do n += 10; while (n < 20);',
    'if (n < 0) for (const _ in [0]) n = 0; else n += 100;',
    'while (n++, false);',
    'console.log(n, me, new Map([[1, { a: [null] }]]));',
  ];
  expect(run(loops.join(' '), "import { ME as me, type Entry } from './plumbing/index.ts';")).toEqual({
    printed: '124 n1 Map(1) { 1 => { a: [ null ] } }\n',
    ended: undefined,
  });
});

test('each start has fresh variables, and the random numbers of its seed', () => {
  const launch = loadTypeScript('let n = 0; export class Raft { a = console.log(++n, Math.random()); }');
  const printed: string[] = [];
  for (const seed of [1, 1, 2])
    launch().exchange(JSON.stringify({ ...start, seed }), (text) => printed.push(text));
  expect(printed.map((text) => text.split(' ')[0])).toEqual(['1', '1', '1']);
  expect(printed.map((text) => text === printed[0])).toEqual([true, true, false]);
});

test('an endless loop is stopped, even if it catches errors', () => {
  expect(run('try { for (;;) {} } catch {}').ended).toHaveProperty('stuckMs');
});

test('an exception ends the node', () => {
  expect(run('null.a;')).toEqual({ printed: expect.stringMatching(/^TypeError/), ended: { code: 1 } });
});

test("the replacements of Node's functions give the same results, or throw", () => {
  const data = Uint8Array.from({ length: 300 }, (_, at) => at * 7);
  for (const length of [0, 1, 17, 300])
    expect(crc32(data.slice(0, length))).toBe(nodeCrc32(data.slice(0, length)));
  const missing = unavailable('posix') as (() => void) & { join: unknown };
  expect(missing).toThrow(/posix/);
  expect(() => missing.join).toThrow(/posix/);
});

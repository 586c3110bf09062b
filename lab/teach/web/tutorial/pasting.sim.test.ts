/** Pastes all code that the chapters show in a real language into the editor, where their text says. */
import { execFileSync } from 'node:child_process';
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EditorState } from '@codemirror/state';
import { describe, expect, test } from '@jest/globals';
import { transformSync } from 'esbuild';
import { labRoot } from '../../../support/lab-root.ts';
import { substepsOf } from '../../tutorial/substeps.ts';
import { readSteps } from '../../tutorial/steps.ts';
import { firstUnmet } from '../../tutorial/testing/first-unmet.ts';
import { buildGuest, writeSolution } from '../../tutorial/testing/solution.ts';
import { languages, type ProgrammingLanguage } from '../runtime/languages.ts';
import { codeChanges, type CodeChange } from './code-changes.ts';
import { pasteLines } from './paste-lines.ts';
import { readSolutions } from './read-solutions.ts';
import { solvedSources } from './solved-sources.ts';

const steps = await readSteps();
const read = (path: string): Promise<string> => readFile(join(labRoot, path), 'utf8');

/** Selects the first match, which may be empty, and pastes over it. */
function paste(doc: string, place: RegExp | string, text: string): string {
  const anchor = typeof place === 'string' ? doc.indexOf(place) : doc.search(place);
  if (anchor < 0) throw new Error(`the file has no ${String(place)}`);
  const head = anchor + doc.length - doc.replace(place, '').length;
  const state = EditorState.create({ doc, selection: { anchor, head } });
  return state.update(pasteLines(state, text) ?? state.replaceSelection(text)).newDoc.toString();
}

const [aboveClass, endOfClass] = [/^(?=(?:export )?class Raft)/m, /(?=(?:\n\})?\n*$)/];

function pasteChange(source: string, { isInClass, before, after }: CodeChange): string {
  return paste(source, before || (isInClass ? endOfClass : aboveClass), after);
}

function compile(language: ProgrammingLanguage, sources: readonly string[]): void {
  const script = 'import json, sys\nfor text in json.load(sys.stdin): compile(text, "raft.py", "exec")';
  if (language === 'python') execFileSync('python3', ['-c', script], { input: JSON.stringify(sources) });
  else for (const source of sources) transformSync(source, { loader: 'ts' });
}

/** Leaves out the comments that divide the class by lab. */
const linesOf = (source: string): string[] =>
  source
    .split('\n')
    .filter((line) => !/^$|\(lab \d\)$/.test(line))
    .toSorted();

async function givenIn(language: ProgrammingLanguage): Promise<string[]> {
  const tasks = steps.map((step) => ({ id: step.id, substeps: substepsOf(step).map(({ id }) => id) }));
  const starter = await read(`examples/starters/${language}/${languages[language].file}`);
  return solvedSources(starter, await readSolutions(language, tasks));
}

describe.each([
  ['typescript', 'ts', /(?<=tick\(\): void \{)/],
  ['python', 'python', /(?<=every 10 ms\.""")/],
] as const)('in %s', (language, fence, inTick) => {
  test('the solutions of all substeps and steps add up to a node that passes the last step', async () => {
    const given = await givenIn(language);
    const pasted = given.slice(0, 1);
    for (const [at, next] of given.slice(1).entries())
      pasted.push(codeChanges(given[at] ?? '', next).reduce(pasteChange, pasted[at] ?? ''));
    expect(pasted.map(linesOf)).toEqual(given.map(linesOf));
    compile(language, pasted);
    await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-pasted-'));
    const { file } = await writeSolution(language, folder.path, '1.1');
    await writeFile(file, pasted.at(-1) ?? '');
    expect(await firstUnmet((await buildGuest(folder.path)).program, steps.slice(-1))).toBeUndefined();
  });

  test('each snippet of the chapters and the guide compiles in its place', async () => {
    const [starter = ''] = await givenIn(language);
    const chapters = new Set(steps.map(({ link }) => link.replace(/#.*/, '')));
    const pages = await Promise.all([...chapters, `examples/starters/${language}/README.md`].map(read));
    const snippets = pages.join('').match(new RegExp(`(?<=^\`{3}${fence}\n)[^\`]*`, 'gm')) ?? [];
    const places = [inTick, /^.*import .*VOTERS.*/m, endOfClass, inTick, inTick];
    expect(snippets).toHaveLength(places.length);
    compile(
      language,
      places.map((place, at) => paste(starter, place, snippets[at] ?? '')),
    );
  });
});

test.each([
  ['on an indented line', 'a:\n      |\nz', '  b\n  c\n', 'a:\n  b\n  c\nz'],
  ['after code', 'a:|\nz', '  b\r\n  c', 'a:\n  b\n  c\nz'],
  ['before code', 'a:\n  |z', '  b\n', 'a:\n  b\n  z'],
  ['within a line', 'a|', '  # b', 'a  # b'],
  ['without indentation', '  |', 'b\n  c', '  b\n  c'],
])('a paste %s', (_, doc, text, expected) => {
  expect(paste(doc, '|', text)).toBe(expected);
});

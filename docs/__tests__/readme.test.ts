/** Checks the README's figures, transcript and adapter against the lab, and the Chinese README against the English. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { suiteFailure } from '../../lab/conformance/report/suite-failure.ts';
import { caseNamed } from '../../lab/conformance/reproducer/replay-case.ts';
import { savedReproducerFile } from '../../lab/stages/saved-failures.ts';
import { renderFailure } from '../../lab/results/report/render-failure.ts';
import { runCasesInVirtualTime } from '../../lab/sim/conformance.ts';
import { mutantNamed } from '../../lab/support/mutants.ts';
import { stepsIn } from './testing/console.ts';
import { commandCellsIn, commandsIn, fencesIn } from './testing/markdown.ts';
import { anchorOf } from '../../lab/support/anchor.ts';

const read = (page: string): string => readFileSync(join(import.meta.dirname, '..', page), 'utf8');

/** Returns the figures in links to the page of evidence, each with the anchor of its section. */
const figuresIn = (page: string) =>
  [...read(page).matchAll(/\[([^\]]+)\]\([\w./]*evidence\/README\.md#([\w-]+)\)/g)].flatMap(
    ([, text = '', anchor]) =>
      [...text.matchAll(/(\d+)(?: of |\/)(\d+)/g)].map(([, some, all]) => ({
        anchor,
        figure: `**${some} of ${all}**`,
      })),
  );

test('both READMEs quote their figures from the sections that they link to', () => {
  const sections = read('evidence/README.md').split('\n## ');
  const figures = figuresIn('../README.md');
  expect(figures).not.toEqual([]);
  for (const { anchor, figure } of figures)
    expect(sections.find((text) => anchorOf(text.slice(0, text.indexOf('\n'))) === anchor)).toContain(figure);
  expect(figuresIn('zh/README.md')).toEqual(figures);
});

const withoutTimes = (text: string): string => text.replaceAll(/^ +[\d.]+ s /gm, '');

test("the failure in the README's transcript is the one that its mutant has in virtual time", async () => {
  const [fence] = fencesIn('../README.md').filter(({ language }) => language === 'console');
  const [{ command, output } = { command: '', output: '' }] = stepsIn(fence?.text ?? '');
  const [, mutant = ''] = /--mutant (\S+)/.exec(command) ?? [];
  const [, name = ''] = /test case (\S+)/.exec(output) ?? [];
  const cases = [caseNamed(name)];
  const screen = suiteFailure({
    results: await runCasesInVirtualTime({ seed: 1, mutant: mutantNamed(mutant), cases }),
    command,
    report: 'store/conformance/rules.html',
    replays: new Map([[name, `./raft-lab replay ${savedReproducerFile('store', 'conformance')}`]]),
  });
  const printed = withoutTimes(screen === undefined ? '' : renderFailure(screen));
  const shown = withoutTimes(output.slice(output.indexOf('\n\n')).trim());
  // A line with only an ellipsis stands for the lines that the README leaves out.
  for (const part of shown.split('  …\n')) expect(printed).toContain(part);
});

test("the README's adapter is the one that examples/consul.system.test.ts runs", () => {
  const shown = fencesIn('../README.md').filter(({ language }) => language === 'yaml');
  expect(shown.map(({ text }): unknown => parse(text))).toEqual([
    parse(read('../examples/consul/consul.yaml')),
  ]);
});

test('the Chinese README shows the same commands and output', () => {
  const shown = (page: string) => [...fencesIn(page), ...commandCellsIn(page)].map(commandsIn);
  expect(shown('zh/README.md')).toEqual(shown('../README.md'));
});

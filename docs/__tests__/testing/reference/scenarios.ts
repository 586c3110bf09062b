import {
  coreScenarios,
  firstScenarios,
  furtherScenarios,
  longOutage,
} from '../../../../lab/formats/plan/generate/scenarios/catalogue.ts';
import { allAbilities, type ScenarioSource } from '../../../../lab/formats/plan/generate/scenarios/source.ts';
import { stateScenarios } from '../../../../lab/formats/plan/generate/scenarios/states.ts';
import { titleOf } from '../../../../lab/formats/plan/scenario/planned-scenario.ts';
import { markdownTable, type MarkdownBlock } from '../../../../bench/support/markdown-table.ts';
import {
  expectedIn,
  handwrittenScenarios,
  limitScenarios,
  realScenarios,
  situations,
} from '../../../../lab/sim/counterexamples/handwritten.ts';
import { capitalized, code, linksTo, prose } from './text.ts';

const nodes = 5;
const timeoutMs = 300;
const recoverWithinMs = 5_000;

export function scenariosPage(): MarkdownBlock[] {
  return [
    '# Built-in scenarios',
    'A [scenario](scenario-files.md) is a script of faults and requests. This page lists those that come with the lab, so that you can look up a name from a report. You can copy any of them, or run it on your own node:',
    [
      '```console',
      '$ ./raft-lab test --adapter store.yaml --plan lab/scenario/catalogue/crashes/restart-all.scenario',
      '```',
    ],
    '## States',
    'Each of these files brings one node into a situation that random faults seldom reach. Some random scenarios begin with one. So do the scenarios below that are named after it.',
    markdownTable(
      ['state', 'the node'],
      stateScenarios(nodes, allAbilities).map((state) => [
        fileLink(state.name, state.name.replace('states/', '')),
        titleOf(state).replace(/^a node /, ''),
      ]),
    ),
    '## Other scenarios of a cluster run',
    '`make jepsen`, `test` and `verify` run these on real nodes. Each aims at one kind of bug.',
    ...fixedScenarios().flatMap((scenario) => [
      `### ${scenario.name}`,
      `${capitalized(titleOf(scenario))}: ${fileLink(scenario.name, `${scenario.name}.scenario`)}.`,
    ]),
    '## Scenarios with separate clocks',
    'The stage `scenarios` of [`verify`](verify.md) runs these in virtual time, or [on real nodes](stepped-clocks.md), and controls every clock and message. They fail only on real harm, such as two leaders or a lost write. The last column names the rules whose violation can cause that harm. To run one, give its name to `verify --only`.',
    markdownTable(
      ['scenario', 'what every correct Raft does', 'rules'],
      [...handwrittenScenarios, ...limitScenarios].map(({ name, rules }) => [
        fileLink(name),
        prose(expectedIn(name)),
        linksTo('rules.md', rules),
      ]),
    ),
    'The stage also runs these further scenarios, among its [neighbours](scenario-files.md#neighbours). In a grade, they earn no points, but a failure [caps the score](../teach/score.md).',
    markdownTable(
      ['scenario', 'what happens'],
      situations.map(({ name }) => [fileLink(name), prose(expectedIn(name))]),
    ),
    'Real nodes get these too.',
    markdownTable(
      ['scenario', 'what every correct Raft does'],
      realScenarios
        .filter((each) => !handwrittenScenarios.includes(each) && !situations.includes(each))
        .map(({ name }) => [fileLink(name), prose(expectedIn(name))]),
    ),
  ];
}

const fileLink = (name: string, label = name): string =>
  `[${code(label)}](../../lab/scenario/catalogue/${name}.scenario)`;

function fixedScenarios(): ScenarioSource[] {
  const all = [allAbilities, { ...allAbilities, capture: false }].flatMap((abilities) => [
    ...coreScenarios(nodes, abilities, timeoutMs).flat(),
    ...furtherScenarios(nodes, abilities),
    ...firstScenarios(nodes, true),
    longOutage(recoverWithinMs),
  ]);
  return [...new Map(all.map((each) => [each.name, each])).values()].toSorted((a, b) =>
    a.name.localeCompare(b.name, 'en'),
  );
}

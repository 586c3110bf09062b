import {
  coreScenarios,
  firstScenarios,
  furtherScenarios,
  longOutage,
} from '../../../../lab/formats/plan/generate/scenarios/catalogue.ts';
import { allAbilities, type ScenarioSource } from '../../../../lab/formats/plan/generate/scenarios/source.ts';
import { stateScenarios } from '../../../../lab/formats/plan/generate/scenarios/states.ts';
import { titleOf } from '../../../../lab/formats/plan/scenario/planned-scenario.ts';
import { markdownTable, type MarkdownBlock } from '../../../../lab/legacy/measure/markdown-table.ts';
import {
  expectedIn,
  handwrittenScenarios,
  limitScenarios,
  situations,
} from '../../../../lab/sim/counterexamples/handwritten.ts';
import { capitalized, code, linksTo, prose } from './text.ts';

const nodes = 5;
const timeoutMs = 300;
const recoverWithinMs = 5_000;

export function scenariosPage(): MarkdownBlock[] {
  return [
    '# Built-in scenarios',
    'A scenario brings a cluster into a certain state, injects a fault, and reads the data back. Look up here what a name in a report stands for. [Scenario files](scenario-files.md) describes the language, in which you can also write your own, and how a run chooses its scenarios.',
    '## States',
    'Each of these files brings one node into a rare state. An episode can begin with one, and then aims its first fault at that node. Some of the scenarios below begin with a state too, and are named after it.',
    markdownTable(
      ['state', 'the node'],
      stateScenarios(nodes, allAbilities).map((state) => [
        fileLink(state.name, state.name.replace('states/', '')),
        titleOf(state).replace(/^a node /, ''),
      ]),
    ),
    '## Other scenarios of a cluster run',
    'Each of these aims at one kind of bug. Copy its file, or run it as it is with `test --plan FILE`.',
    ...fixedScenarios().flatMap((scenario) => [
      `### ${scenario.name}`,
      `${capitalized(titleOf(scenario))}: ${fileLink(scenario.name, `${scenario.name}.scenario`)}.`,
    ]),
    '## Scenarios for starters and course code',
    'The stage `scenarios` of [`verify`](verify.md) runs these in virtual time, where the lab controls every clock and message. They fail only on real harm, such as two leaders or a lost write. The last column names the rules whose violation can cause that harm. To run one, give its name to `verify --only`.',
    markdownTable(
      ['scenario', 'what every correct Raft does', 'rules'],
      [...handwrittenScenarios, ...limitScenarios].map(({ name, rules }) => [
        fileLink(name),
        prose(expectedIn(name)),
        linksTo('rules.md', rules),
      ]),
    ),
    'The search among [neighbours](scenario-files.md#neighbours) begins with these further ones. They can only set a cap.',
    markdownTable(
      ['scenario', 'what happens'],
      situations.map(({ name }) => [fileLink(name), prose(expectedIn(name))]),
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

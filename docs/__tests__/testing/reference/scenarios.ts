import {
  coreScenarios,
  furtherScenarios,
  longOutage,
} from '../../../../lab/formats/plan/generate/scenarios/catalogue.ts';
import { combine, faults } from '../../../../lab/formats/plan/generate/scenarios/combine.ts';
import {
  allAbilities,
  builtIn,
  type ScenarioSource,
} from '../../../../lab/formats/plan/generate/scenarios/source.ts';
import { statesFor } from '../../../../lab/formats/plan/generate/scenarios/states.ts';
import { titleOf } from '../../../../lab/formats/plan/scenario/planned-scenario.ts';
import { markdownTable, type Block } from '../../../../lab/measure/markdown-table.ts';
import { expectedIn, handwrittenScenarios } from '../../../../lab/sim/counterexamples/handwritten.ts';
import { capitalized, code, linksTo, prose } from './text.ts';

const nodes = 5;
const timeoutMs = 300;
const recoverWithinMs = 5_000;
const states = statesFor(nodes, allAbilities);

export function scenariosPage(): Block[] {
  return [
    '# Built-in scenarios',
    'A scenario brings a cluster into a certain state, injects a fault, and reads the data back. Look up here what a name in a report stands for. [Scenario files](scenario-files.md) describes the language, in which you can also write your own, and how a run chooses its scenarios.',
    '## A state and a fault',
    'Many scenarios of a cluster run combine a state of one node with a fault, and are named after both. For example, `installed-snapshot/kill` kills a node that has just installed a snapshot. It then makes the cluster depend on that node, so that clients notice anything that it has lost.',
    listing(combine('installed-snapshot', 'kill', nodes, allAbilities)),
    markdownTable(['state', 'the node'], meanings('states', states)),
    markdownTable(['fault', 'what follows'], meanings('faults', faults)),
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
      handwrittenScenarios.map(({ name, rules }) => [
        fileLink(name),
        prose(expectedIn(name)),
        linksTo('rules.md', rules),
      ]),
    ),
  ];
}

const meanings = (folder: string, table: object): string[][] =>
  Object.keys(table).map((name) => [
    fileLink(`${folder}/${name}`, name),
    titleOf(builtIn(`${folder}/${name}`)).replace(/^a node /, ''),
  ]);

const fileLink = (name: string, label = name): string =>
  `[${code(label)}](../../lab/scenario/catalogue/${name}.scenario)`;

const listing = ({ text }: ScenarioSource): Block =>
  `<details><summary>Its lines</summary>\n\n\`\`\`text\n${text}\n\`\`\`\n\n</details>`;

/** The scenarios that do not combine a state with a fault. */
function fixedScenarios(): ScenarioSource[] {
  const all = [allAbilities, { ...allAbilities, capture: false }].flatMap((abilities) => [
    ...coreScenarios(nodes, abilities, timeoutMs).flat(),
    ...furtherScenarios(nodes, abilities),
    longOutage(recoverWithinMs),
  ]);
  return [...new Map(all.map((each) => [each.name, each])).values()]
    .filter(({ name }) => !Object.keys(states).some((state) => name.startsWith(`${state}/`)))
    .toSorted((a, b) => a.name.localeCompare(b.name, 'en'));
}

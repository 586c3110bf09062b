import {
  coreScenarios,
  furtherScenarios,
  longOutage,
} from '../../../../lab/formats/plan/generate/scenarios/catalogue.ts';
import { combine, faults } from '../../../../lab/formats/plan/generate/scenarios/combine.ts';
import { allAbilities, type ScenarioSource } from '../../../../lab/formats/plan/generate/scenarios/source.ts';
import { statesFor } from '../../../../lab/formats/plan/generate/scenarios/states.ts';
import { markdownTable, type Block } from '../../../../lab/measure/markdown-table.ts';
import { handwrittenScenarios } from '../../../../lab/sim/counterexamples/scenarios/catalogue.ts';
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
    markdownTable(['state', 'the node'], meanings(states)),
    markdownTable(['fault', 'what follows'], meanings(faults)),
    '## Other scenarios of a cluster run',
    `Each of these aims at one kind of bug. Their lines are shown for ${nodes} nodes with an election timeout of ${timeoutMs} ms and ${recoverWithinMs / 1_000} s to recover.`,
    ...fixedScenarios().flatMap((scenario) => [
      `### ${scenario.name}`,
      `${capitalized(/^# (.*)/.exec(scenario.text)?.[1] ?? scenario.name)}.`,
      listing(scenario),
    ]),
    '## Scenarios for starters and course code',
    'The stage `scenarios` of [`verify`](verify.md) runs these in virtual time, where the lab controls every clock and message. They fail only on real harm, such as two leaders or a lost write. The last column names the rules whose violation can cause that harm. To run one, give its name to `verify --only`.',
    markdownTable(
      ['scenario', 'what every correct Raft does', 'rules'],
      handwrittenScenarios.map(({ name, expected, rules }) => [
        code(name),
        prose(expected),
        linksTo('rules.md', rules),
      ]),
    ),
  ];
}

const meanings = (table: Readonly<Record<string, { readonly is: string }>>): string[][] =>
  Object.entries(table).map(([name, { is }]) => [code(name), is]);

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

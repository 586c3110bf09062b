/** Every question, in the order of the paper. */
import { formerRulesOfCases } from '../../support/former-names.ts';
import { usage } from '../../support/lab-error.ts';
import { raftRules } from '../../check/invariants/catalogue.ts';
import { learnCommands } from '../harness/learn.ts';
import type { TestCase, CaseDefinitions } from '../harness/test-case.ts';
import { appends } from './appends.ts';
import { clients } from './clients.ts';
import { commits } from './commits.ts';
import { disk } from './disk.ts';
import { elections } from './elections.ts';
import { leaders } from './leaders.ts';
import { membership } from './membership.ts';
import { outsiders } from './outsiders.ts';
import { ownSnapshots } from './own-snapshots.ts';
import { readIndexes } from './read-indexes.ts';
import { reads } from './reads.ts';
import { recovery } from './recovery.ts';
import { snapshotPieces } from './snapshot-pieces.ts';
import { snapshots } from './snapshots.ts';
import { transfers } from './transfers.ts';
import { votes } from './votes.ts';

/** The work of every leader, from which the lab learns the commands of a node before it asks for more. */
const basics: CaseDefinitions = {
  'leads-and-commits': {
    rule: 'leader-serves',
    says: 'A node whose peers all answer leads, and commits what clients write, also the longest value.',
    withoutWrites: true,
    async ask(harness) {
      // The lab may not know yet with which entries a new log begins.
      harness.judge.isLearning = true;
      const { obstacle } = await learnCommands(harness, false);
      if (obstacle !== undefined) throw obstacle;
    },
  },
};

const themes = [
  basics,
  votes,
  elections,
  appends,
  commits,
  leaders,
  disk,
  reads,
  readIndexes,
  clients,
  ownSnapshots,
  snapshots,
  snapshotPieces,
  membership,
  outsiders,
  transfers,
  recovery,
];

export const questions: readonly TestCase[] = themes
  .flatMap((theme) => Object.entries(theme))
  .map(([name, question]) => ({ name, source: raftRules[question.rule].source, ...question }));

/**
 * @param only a section of the paper, for example "5.4", a rule of Raft or a question by its name; all
 *   without it
 * @throws LabError if nothing has this name
 */
export function selectCases(only: string | undefined): readonly TestCase[] {
  if (only === undefined) return questions;
  // "6" is a section of the paper, and "6.4" one of the thesis: only a text's own subsections belong to its section.
  const texts = questions.flatMap(sectionsOf).flatMap(({ text, section }) => (section === only ? text : []));
  const isSection = (question: TestCase): boolean =>
    sectionsOf(question).some(
      ({ text, section }) =>
        section === only || (section.startsWith(`${only}.`) && (texts.length === 0 || texts.includes(text))),
    );
  const isNamed = ({ name, rule }: TestCase): boolean =>
    [name, rule, ...(formerRulesOfCases.get(name) ?? [])].includes(only);
  const chosen = questions.filter((each) => isNamed(each) || isSection(each));
  if (chosen.length > 0) return chosen;
  throw usage(
    `no question and no section is called "${only}"; the sections are ${sections().join(', ')}, and the questions ${questions.map(({ name }) => name).join(', ')}`,
  );
}

interface Section {
  /** The paper, or the thesis. */
  readonly text: string;
  readonly section: string;
}

/** Reads a source like "Raft §5.1, §5.2, thesis §6.4". */
function sectionsOf({ source }: TestCase): readonly Section[] {
  let text = '';
  return source.split(', ').flatMap((part) => {
    const [name = '', section] = part.split('§');
    if (name !== '') text = name;
    return section === undefined ? [] : [{ text, section }];
  });
}

function sections(): readonly string[] {
  const all = [...new Set(questions.flatMap(sectionsOf).map(({ section }) => section))];
  return all.toSorted((one, other) => one.localeCompare(other, 'en', { numeric: true }));
}

/** All handwritten test cases, in the order of the Raft paper. */
import { formerRulesOfCases } from '../../formats/migrate/names.ts';
import { usage } from '../../support/lab-error.ts';
import { similarNames } from '../../support/similar-names.ts';
import { raftRules } from '../../check/rules/rules.ts';
import { crashPoints } from '../crash/cases.ts';
import { learnCommands } from '../harness/learn.ts';
import type { CaseDefinitions, HandwrittenCase, TestCase } from '../harness/test-case.ts';
import { appends } from './appends.ts';
import { behindSnapshot } from './behind-snapshot.ts';
import { boundaries } from './boundaries.ts';
import { changes } from './changes.ts';
import { clients } from './clients.ts';
import { commits } from './commits.ts';
import { compaction } from './compaction.ts';
import { disk } from './disk.ts';
import { elections } from './elections.ts';
import { leaders } from './leaders.ts';
import { membership } from './membership.ts';
import { nonVoters } from './non-voters.ts';
import { ownSnapshots } from './own-snapshots.ts';
import { pauses } from './pauses.ts';
import { readIndexes } from './read-indexes.ts';
import { reads } from './reads.ts';
import { recovery } from './recovery.ts';
import { refusedSnapshots } from './refused-snapshots.ts';
import { removals } from './removals.ts';
import { snapshotChunks } from './snapshot-chunks.ts';
import { snapshotResponses } from './snapshot-responses.ts';
import { snapshots } from './snapshots.ts';
import { status } from './status.ts';
import { timers } from './timers.ts';
import { transfers } from './transfers.ts';
import { votes } from './votes.ts';
import { waitingClients } from './waiting-clients.ts';

/**
 * The test case for basic leader behaviour. Every test case with writes depends on this behaviour: the lab
 * learns how the node encodes commands by making the node lead and commit writes.
 */
const basics: CaseDefinitions = {
  'leads-and-commits': {
    part: 'replication',
    rule: 'leader-serves',
    says: 'A node whose peers all respond becomes leader and commits client writes, including a very large value.',
    withoutWrites: true,
    async run(harness) {
      // Turn off the invariant checks on the node's messages. Those checks must know which entries a new log
      // starts with, and the harness may not have recorded these entries yet.
      harness.judge.isLearning = true;
      const { obstacle } = await learnCommands(harness, false);
      if (obstacle !== undefined) throw obstacle;
    },
  },
};

const groups = [
  basics,
  votes,
  elections,
  timers,
  appends,
  commits,
  leaders,
  disk,
  reads,
  readIndexes,
  clients,
  waitingClients,
  ownSnapshots,
  compaction,
  snapshotResponses,
  snapshots,
  snapshotChunks,
  membership,
  changes,
  removals,
  nonVoters,
  transfers,
  recovery,
  status,
  crashPoints,
];

function casesOf(group: CaseDefinitions): HandwrittenCase[] {
  return Object.entries(group).map(([name, testCase]) => ({
    name,
    source: raftRules[testCase.rule].source,
    ...testCase,
  }));
}

/** The suite for every node. Rules, sections and rubrics select from it. */
export const allCases: readonly HandwrittenCase[] = groups.flatMap(casesOf);

/**
 * Variations that are cheap only in virtual time. `verify` adds them there. Elsewhere, and in a rubric, they run only
 * if they are named.
 */
export const extendedCases: readonly HandwrittenCase[] = [
  ...[boundaries, pauses, refusedSnapshots].flatMap(casesOf),
  ...behindSnapshot(allCases),
];

/** Every test case that has a name. */
export const knownCases: readonly HandwrittenCase[] = [...allCases, ...extendedCases];

/** The test cases that need no record of file operations, and therefore also run in the simulator. */
export const casesWithoutCrashPoints = allCases.filter(({ crashPlan }) => crashPlan === undefined);

/**
 * Returns the test cases that match `only`, or all of them if it is undefined.
 * @param only a section of the paper or thesis (such as "5.4"), the name of a Raft rule, or the name of a
 * test case
 * @throws LabError if nothing matches
 */
export function selectCases(only: string | undefined): readonly TestCase[] {
  if (only === undefined) return allCases;
  // A section number also selects its subsections, but only within the same document: "6" selects §6 of the
  // paper, and must not select §6.4 of the thesis.
  const texts = allCases.flatMap(sectionsOf).flatMap(({ text, section }) => (section === only ? text : []));
  const isSection = (testCase: TestCase): boolean =>
    sectionsOf(testCase).some(
      ({ text, section }) =>
        section === only || (section.startsWith(`${only}.`) && (texts.length === 0 || texts.includes(text))),
    );
  const isNamed = ({ name, rule }: TestCase): boolean =>
    [name, rule, ...(formerRulesOfCases.get(name) ?? [])].includes(only);
  const chosen = allCases.filter((testCase) => isNamed(testCase) || isSection(testCase));
  chosen.push(...extendedCases.filter(({ name }) => name === only));
  if (chosen.length > 0) return chosen;
  throw usage(
    `no test case, rule or section is named "${only}". Sections: ${sections().join(', ')}. Similar test cases: ${similarNames(only, knownCases).join(', ')}. "raft-lab verify --list" lists all test cases.`,
  );
}

interface Section {
  /** The cited document: the Raft paper or the thesis. */
  readonly text: string;
  readonly section: string;
}

/** Parses a source such as "Raft §5.1, §5.2, thesis §6.4". */
function sectionsOf({ source }: TestCase): readonly Section[] {
  let text = '';
  return source.split(', ').flatMap((part) => {
    const [name = '', section] = part.split('§');
    if (name !== '') text = name;
    return section === undefined ? [] : [{ text, section }];
  });
}

function sections(): readonly string[] {
  const all = [...new Set(allCases.flatMap(sectionsOf).map(({ section }) => section))];
  return all.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
}

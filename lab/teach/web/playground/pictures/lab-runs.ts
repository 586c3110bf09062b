/** The simulated run behind the diagram of each lab. The course's pages describe them, message by message. */
import type { NodeId } from '../../../../formats/history/history.ts';
import type { Setup } from '../actions.ts';
import type { ScenarioDriver } from '../scenario.ts';

export interface LabRun {
  readonly title: string;
  /** The nodes that get a lane. */
  readonly nodes: readonly NodeId[];
  readonly showsHeartbeats?: true;
  readonly showsLogs?: true;
  readonly variants?: readonly string[];
  readonly setup?: Partial<Setup>;
  /** Runs the part before the diagram. */
  readonly prepare: (driver: ScenarioDriver) => Promise<unknown>;
  /** Runs the part that the diagram shows. */
  readonly show: (driver: ScenarioDriver) => Promise<void>;
}

const voters = ['n1', 'n2', 'n3'];
/** The variants that switch off optimizations that the tutorial does not teach. */
export const labVariants = ['no-pre-vote', 'no-commit-notifications', 'keeps-no-trailing-entries'];
export const labSetup = { rate: 0, voters };

/** Thrown if an election has another winner than the pages name. Another seed is then tried. */
export class OtherWinner extends Error {}

async function elected(driver: ScenarioDriver, node: NodeId, term: number): Promise<void> {
  await driver.until(({ nodes }) => nodes.some((each) => each.role === 'leader' && each.term >= term));
  if (driver.node(node).role !== 'leader' || driver.term(node) !== term) throw new OtherWinner();
}

/** Waits for the end of the next round of heartbeats. */
async function heartbeats(driver: ScenarioDriver): Promise<void> {
  await driver.until(({ transmissions }) => transmissions.some(({ topic }) => topic === 'heartbeat'));
  await driver.until(({ transmissions }) => transmissions.length === 0);
}

async function start(driver: ScenarioDriver): Promise<void> {
  await elected(driver, 'n1', 1);
  await driver.leader();
  await heartbeats(driver);
}

async function write(driver: ScenarioDriver, value: string, node = 'n1'): Promise<void> {
  driver.do({ do: 'write', node, key: 'x', value });
  await driver.until(() => driver.node(node).registers.get('x') === value);
  await driver.wait(16);
}

export const labRuns: readonly LabRun[] = [
  {
    title: 'An election, and the first heartbeats',
    nodes: ['n2', 'n1', 'n3'],
    showsHeartbeats: true,
    variants: ['no-no-op'],
    prepare: (driver) => driver.until(({ nodes }) => nodes.some(({ role }) => role === 'candidate')),
    show: async (driver) => {
      await elected(driver, 'n1', 1);
      await heartbeats(driver);
    },
  },
  {
    title: 'A new leader repairs a follower’s log, while n2 is down',
    nodes: ['n3', 'n1'],
    showsLogs: true,
    variants: ['no-no-op'],
    prepare: async (driver) => {
      await elected(driver, 'n1', 1);
      await write(driver, 'a');
      await heartbeats(driver);
      driver.do({ do: 'kill', node: 'n2' }, { do: 'kill', node: 'n3' });
      for (const value of ['p', 'q', 'r']) driver.do({ do: 'write', node: 'n1', key: 'x', value });
      await driver.wait(50);
      driver.do({ do: 'kill', node: 'n1' }, { do: 'start', node: 'n2' }, { do: 'start', node: 'n3' });
      await elected(driver, 'n2', 2);
      driver.do({ do: 'write', node: 'n2', key: 'x', value: 'b' });
      await driver.wait(200);
      driver.do({ do: 'kill', node: 'n2' }, { do: 'start', node: 'n1' });
      await elected(driver, 'n3', 3);
    },
    show: (driver) => write(driver, 'c', 'n3'),
  },
  {
    title: 'An acknowledged entry survives a power cut of n2, while n3 is down',
    nodes: ['n1', 'n2'],
    showsLogs: true,
    setup: { flushMs: 10 },
    prepare: async (driver) => {
      await start(driver);
      driver.do({ do: 'kill', node: 'n3' });
    },
    show: async (driver) => {
      await write(driver, 'a');
      driver.do({ do: 'cut-power', node: 'n2' });
      await driver.wait(30);
      driver.do({ do: 'start', node: 'n2' });
      await driver.until(() => driver.node('n2').state === 'up');
      await write(driver, 'b');
    },
  },
  {
    title: 'A read waits for a round of heartbeats',
    nodes: voters,
    showsHeartbeats: true,
    prepare: async (driver) => {
      await start(driver);
      await write(driver, 'a');
      await heartbeats(driver);
    },
    show: async (driver) => {
      driver.do({ do: 'read', node: 'n1', key: 'x' });
      await heartbeats(driver);
      await driver.wait(16);
    },
  },
  {
    title: 'A follower gets a snapshot, because the entries that it lacks are compacted',
    nodes: ['n1', 'n3'],
    showsLogs: true,
    prepare: async (driver) => {
      await start(driver);
      driver.do({ do: 'kill', node: 'n3' });
      for (const value of ['a', 'b', 'c', 'd']) await write(driver, value);
      driver.do({ do: 'snapshot', node: 'n1' });
      await driver.until(() => driver.node('n1').snapshotIndex > 0);
      await write(driver, 'e');
      driver.do({ do: 'start', node: 'n3' });
      await driver.until(() => driver.node('n3').state === 'up');
    },
    show: async (driver) => {
      await driver.until(() => driver.node('n3').registers.get('x') === 'e');
      await driver.wait(20);
    },
  },
  {
    title: 'n4 catches up as a learner, and then becomes a voter (n3 is not shown)',
    nodes: ['n2', 'n1', 'n4'],
    showsLogs: true,
    prepare: start,
    show: async (driver) => {
      driver.do({ do: 'voters', nodes: [...voters, 'n4'] });
      await driver.until(() => driver.node('n1').voters.includes('n4'));
      await driver.wait(10);
    },
  },
];

/**
 * Tells the bugs of real nodes apart, so that each is reported once. Harm does not name its cause. So it counts as a
 * further bug only if no bug that is already known could have caused it.
 */
import { worstFirst } from '../../check/rules/impacts.ts';
import { raftTopics, type Topic } from '../../scenario/topics.ts';
import { impactOfHarm, type Harm } from '../clocked/harm.ts';
import type { HarmOfTopic } from './counterexample.ts';
import { readScenarios } from './handwritten.ts';
import type { CounterexampleTest } from './tests.ts';

/** What a bug is about. One in an earlier area can do harm in every later one. */
type Area = Topic | 'reads';
const areas: readonly Area[] = [...raftTopics, 'reads'];

/** These have no rival candidates, conflicting entries or late messages. So no bug of an earlier area explains their harm. */
const selfContained = new Set([
  'persistence/restart-all',
  'persistence/power-cut',
  'snapshots/restart-all',
  'replication/read-at-deposed-leader',
  'replication/read-at-follower',
]);

const areaOfTest = ({ name, topic }: CounterexampleTest): Area =>
  readScenarios.some((each) => each.name === name) ? 'reads' : topic;

const areaOf = ({ harm, needs }: HarmOfTopic): Area => (harm.kind === 'stale-read' ? 'reads' : needs);

/** A wrong log shows as a lost write, different commands, a stale read or a crash, depending on who looks first. */
const isAlike = (one: Harm, other: Harm): boolean =>
  (one.kind === 'two-leaders') === (other.kind === 'two-leaders');

export function byArea(tests: readonly CounterexampleTest[]): CounterexampleTest[] {
  return tests.toSorted((a, b) => areas.indexOf(areaOfTest(a)) - areas.indexOf(areaOfTest(b)));
}

/** Give it the results in the order of `byArea`. */
export class KnownBugs {
  readonly #found: HarmOfTopic[] = [];

  add(bug: HarmOfTopic): void {
    this.#found.push(bug);
  }

  /** Whether the test's area has a bug that loses data. Nothing that the test could show is worse. */
  settles(test: CounterexampleTest): boolean {
    return this.#found.some(
      (bug) => areaOf(bug) === areaOfTest(test) && impactOfHarm[bug.harm.kind].severity === 'data',
    );
  }

  explains(test: CounterexampleTest, shown: HarmOfTopic): boolean {
    return this.#found
      .filter(({ harm }) => worstFirst(impactOfHarm[harm.kind], impactOfHarm[shown.harm.kind]) <= 0)
      .some((bug) => {
        const distance = areas.indexOf(areaOf(shown)) - areas.indexOf(areaOf(bug));
        return (
          distance === 0 || (distance > 0 && isAlike(bug.harm, shown.harm) && !selfContained.has(test.name))
        );
      });
  }
}

/** Describes whether students' raft.go files and starters were graded in virtual or in real time. */
import type { GradeClock } from '../score/clock.ts';
import type { Grade } from '../score/grade.ts';

type Clocked = Pick<Grade, 'id' | 'clock' | 'starterClock' | 'blocker' | 'finished'>;

const listedNamesMax = 10;

export function describeClock(grade: Clocked): string[] {
  const { clock, starterClock } = grade;
  if (starterClock !== undefined) {
    const { isSimulated, whyRealTime: why } = starterClock;
    if (isSimulated === true)
      return ['Graded in virtual time, except for the tests that only real nodes could decide.'];
    return [`Graded in real time${why === undefined ? '' : `, because ${why}`}.`];
  }
  if (clock === undefined) return [];
  const repeats =
    clock.simulatedWith.length === 0
      ? ''
      : ' With that version of Go, a replay on your own folder gives the same run.';
  return [`Graded ${modeOf(clock)}.${repeats}`, ...describeFallbacks(grade)];
}

/** Returns a sentence for each reason why jobs ran in real time, although the class is graded in virtual time. */
export function describeFallbacks({ clock }: Clocked): string[] {
  return [...Map.groupBy(clock?.fallbacks ?? [], ({ why }) => why)].map(([why, fallbacks]) => {
    const jobs = fallbacks.map(({ job }) => job);
    return `Real time was used${jobs.includes('prepare') ? '' : ` for ${jobs.join(', ')}`}, because ${why}.`;
  });
}

/** Names the clock of a class. If its submissions were not all graded alike, lists who was graded how. */
export function describeClocks(grades: readonly Clocked[]): string[] {
  const modes = grades.flatMap(({ id, clock }) => (clock === undefined ? [] : { id, mode: modeOf(clock) }));
  const groups = [...Map.groupBy(modes, ({ mode }) => mode)];
  if (groups.length <= 1) return groups.map(([mode]) => `The raft.go files were graded ${mode}.`);
  return [
    'Warning: the raft.go files were not all graded alike. Their pages give the reasons. To grade all alike, use one version of Go, or --clock real, with a new --out.',
    ...groups.map(([mode, members]) => {
      const names = members.slice(0, listedNamesMax).map(({ id }) => id);
      return `  ${members.length} ${mode}: ${names.join(', ')}${members.length > names.length ? ', …' : ''}`;
    }),
  ];
}

/** Says where the graded tests ran, for a heading. Some tests of a starter always need real nodes. */
export function describeHosts(grades: readonly Clocked[], cluster: 'docker' | 'process'): string {
  const real = cluster === 'docker' ? 'in containers' : 'in processes';
  const isSimulated = ({ clock, starterClock }: Clocked): boolean =>
    starterClock?.isSimulated === true || (clock?.simulatedWith.length ?? 0) > 0;
  if (!grades.some(isSimulated)) return real;
  const tested = grades.filter(
    ({ clock, blocker, finished }) => clock !== undefined || (finished && blocker === undefined),
  );
  const isAllVirtual =
    grades.every(({ starterClock }) => starterClock === undefined) &&
    tested.every((grade) => isSimulated(grade) && grade.clock?.fallbacks.length === 0);
  return isAllVirtual ? 'in virtual time' : `in virtual time and ${real}`;
}

function modeOf({ simulatedWith, fallbacks }: GradeClock): string {
  if (simulatedWith.length === 0) return 'in real time';
  const partly = fallbacks.length === 0 ? '' : ', and partly in real time';
  return `in virtual time with ${simulatedWith.join(' and ')}${partly}`;
}

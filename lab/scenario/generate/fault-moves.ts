/** The faults of the alphabet. */
import type { EpisodeWriter } from './episode-writer.ts';
import type { FaultMove } from './move.ts';

export function someCut({ random }: EpisodeWriter): string {
  return random.pick(['black-hole', 'close', 'close', 'hold']);
}

/** Returns a move of one line, which lasts until a line with the verb `ending`. */
function lasting(
  ending: 'heal' | 'restart' | 'resume',
  move: Omit<FaultMove, 'write'>,
  line: (target: string, episode: EpisodeWriter) => string,
): FaultMove {
  const absent = move.isMild === true ? 0 : 1;
  return {
    ...move,
    write: (episode, target) =>
      episode.inject(line(target, episode), { target, endedBy: `${ending} ${target}`, absent }),
  };
}

export const isolation = lasting(
  'heal',
  { kinds: ['partition'], weight: 6 },
  (target, episode) => `isolate ${target} by ${someCut(episode)}`,
);

export function lastingCrash(kind: 'kill' | 'power-cut'): FaultMove {
  return lasting('restart', { kinds: [kind], weight: 2 }, (target) => `${kind} ${target}`);
}

const partitions: FaultMove[] = [
  isolation,
  lasting(
    'heal',
    { kinds: ['partition'], weight: 2 },
    (target, { random }) =>
      `cut ${random.pick([`${target} -> all`, `all -> ${target}`])} by ${random.pick(['black-hole', 'hold'])}`,
  ),
  {
    kinds: ['partition'],
    isMild: true,
    write(episode, target) {
      const peer = episode.name(`minority except ${target}`);
      const link = episode.random.pick([`isolate ${target} from ${peer}`, `cut ${target} -> ${peer}`]);
      episode.inject(`${link} by ${someCut(episode)}`, { target, endedBy: `heal ${target}`, absent: 1 });
    },
  },
  // The leader keeps the learner, and is one voter short of a majority.
  {
    kinds: ['partition'],
    weight: 2,
    hitsLeader: true,
    write(episode) {
      const absent = Math.max(1, Math.floor(episode.voters / 2));
      const leader = episode.name('leader');
      const followers = absent > 1 ? episode.name(`${absent - 1} followers except leader`) : [];
      const target = [leader, followers, episode.learner ?? []].flat().join(' ');
      episode.inject(`isolate ${target} by ${someCut(episode)}`, {
        target,
        endedBy: `heal ${target}`,
        absent,
      });
      episode.focus = leader;
    },
  },
];

const badLinks: FaultMove[] = [
  lasting(
    'heal',
    { kinds: ['latency'], isMild: true },
    (target, { random }) =>
      `delay ${random.pick([target, `all -> ${target}`, `${target} -> all`])} by ${random.pick([0.05, 0.15, 0.3, 0.8])} timeouts`,
  ),
  // Slow links let candidates compete, and widen every race.
  {
    kinds: ['latency'],
    isMild: true,
    write: (episode) =>
      episode.inject(`delay all by ${episode.random.pick([0.03, 0.1, 0.2])} timeouts`, {
        target: 'all',
        endedBy: 'heal all',
        absent: 0,
      }),
  },
  lasting(
    'heal',
    { kinds: ['bandwidth'], isMild: true },
    (target, { random, profile }) =>
      `inject bandwidth ${target} kilobytesPerSecond=${random.int(5, 40) * (profile.hasLargeValues ? 20 : 1)}`,
  ),
  lasting(
    'heal',
    { kinds: ['slicer'], isMild: true },
    (target, { profile }) =>
      `inject slicer ${target} averageBytes=${profile.hasLargeValues ? 4_096 : 64} variationBytes=32 delayUs=100`,
  ),
  lasting(
    'heal',
    { kinds: ['reset'], isMild: true },
    (target, { random }) => `inject reset ${target} afterMs=${random.int(0, 300)}`,
  ),
  ...(['lost-requests', 'lost-answers'] as const).map((kind): FaultMove => ({
    kinds: [kind],
    isMild: true,
    write(episode, target) {
      const heal = episode.begin(`inject ${kind} ${target} cut=${someCut(episode)}`);
      episode.add(`send 2 writes to ${target}`);
      episode.sleep(episode.random.pick([0.1, 0.5]));
      episode.add(heal);
    },
  })),
];

const crashes = (['kill', 'power-cut'] as const).flatMap((kind): FaultMove[] => [
  lastingCrash(kind),
  {
    kinds: [kind],
    weight: 2,
    write: (episode, target) => episode.add(`${kind} ${target}`, `restart ${target}`),
  },
  // The leader may stay down, so that it cannot send again what the others have lost.
  {
    kinds: [kind],
    hitsLeader: true,
    write(episode, target) {
      const others = episode.name(`voters except ${target}`);
      episode.inject(`${kind} ${others} ${target}`, { target, endedBy: `restart ${target}`, absent: 1 });
      episode.add(`restart ${others}`);
    },
  },
]);

const processes: FaultMove[] = [
  lasting('restart', { kinds: ['kill'] }, (target) => `stop ${target}`),
  lasting('resume', { kinds: ['pause'], weight: 2 }, (target) => `pause ${target}`),
];

const disks: FaultMove[] = [
  lasting(
    'restart',
    { kinds: ['failing-disk'] },
    (target, { random }) => `inject failing-disk ${target} how=${random.pick(['full', 'read-only'])}`,
  ),
  {
    kinds: ['stalled-disk'],
    isMild: true,
    write(episode, target) {
      episode.track({ target, endedBy: episode.begin(`stall-disk ${target}`), absent: 1 });
    },
  },
  // Whatever is acknowledged while no flush ends is lost.
  {
    kinds: ['stalled-disk', 'power-cut'],
    weight: 2,
    hitsLeader: true,
    write(episode, target) {
      const others = episode.name(`voters except ${target}`);
      const stalled = episode.voters === 1 ? target : episode.random.pick([others, `${others} ${target}`]);
      const resume = episode.begin(`stall-disk ${stalled}`);
      episode.add(`write ${episode.newKey()} within 0.3 timeouts`);
      episode.inject(`power-cut ${others} ${target}`, { target, endedBy: `restart ${target}`, absent: 1 });
      episode.add(resume, `restart ${others}`);
    },
  },
];

export const faultMoves: readonly FaultMove[] = [
  ...partitions,
  ...badLinks,
  ...crashes,
  ...processes,
  ...disks,
];

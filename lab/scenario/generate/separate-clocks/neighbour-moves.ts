/** The variations whose choices can be listed, so that a search can try one after another. Names of tests contain theirs. */
import { type EpisodeDraft, nodesIn, ownNode } from './draft.ts';
import { type StallAction, stallPoints } from '../../actions/clocks.ts';
import { type Topic, raftTopics, serviceTopics } from '../../topics.ts';
import type { Rewriting } from '../variation.ts';
import { secondSteps } from './second-steps.ts';
import { withRestarts } from './variations.ts';

/** One way to rewrite a line. */
export interface Choice extends Rewriting {
  /** Tells the choices of a move for one line apart. */
  readonly label?: string;
  readonly size?: number;
  /** Rewrites each of the other lines too. */
  readonly others?: (line: string) => string[];
  /** The stall that it adds. */
  readonly stall?: Pick<StallAction, 'nodes' | 'point' | 'ordinal'>;
}

export interface NeighbourMove {
  /** The move's share of a search that cannot try everything. With `Infinity`, all its choices come first. */
  readonly weight: number;
  readonly matches: RegExp;
  /** By default, it fits every topic. */
  readonly topics?: readonly Topic[];
  /** Whether it changes nothing that matters in a line that has not succeeded. */
  readonly needsSuccess?: true;
  /** Whether it is only for a service whose Puts have versions. */
  readonly needsVersions?: true;
  choices(line: string, draft: EpisodeDraft, at: number): Choice[];
}

/** How many places of one kind a line can select. */
const placesMax = 12;
/** No scenario names this clerk. */
const bystander = 'c5';
const lastLine = /^(?:converge|wait leader)/;

function stallsOf(nodes: string, points: readonly StallAction['point'][]): Choice[] {
  return points.flatMap((point) =>
    Array.from({ length: point === 'applyCh' ? 1 : placesMax }, (_, at): Choice => {
      const place = point === 'applyCh' ? point : `${point} ${at + 1}`;
      return {
        label: `${nodes} ${place}`.replaceAll(' ', '-'),
        lines: [`stall ${nodes} at ${place}`],
        stall: { nodes, point, ordinal: at + 1 },
      };
    }),
  );
}

const allPoints = [...stallPoints, 'applyCh'] as const;

function movedStall(weight: number, keepsKind: boolean): NeighbourMove {
  return {
    weight,
    matches: /^stall/,
    choices: (line) =>
      stallsOf(
        ownNode(line),
        allPoints.filter((point) => line.includes(` at ${point}`) === keepsKind),
      ).filter(({ lines }) => !lines.includes(line)),
  };
}

function addedStall(distance: number): NeighbourMove {
  return {
    weight: 2,
    matches: /^(?:run|send|call|elect|restart|snapshot|release)/,
    choices: (line, { nodes }) =>
      nodes
        .flatMap((node) => stallsOf(node, allPoints))
        .map((choice) => ({ ...choice, lines: [...choice.lines, line], ending: 'resume', distance })),
  };
}

function leftOut(weight: number, matches: RegExp): NeighbourMove {
  return { weight, matches, needsSuccess: true, choices: () => [{ lines: [] }] };
}

function followedBy(verb: string, topics: readonly Topic[]): NeighbourMove {
  return {
    weight: 1,
    topics,
    matches: /^(?:run|elect)/,
    needsSuccess: true,
    choices: (line) => nodesIn(line).map((node) => ({ label: node, lines: [line, `${verb} ${node}`] })),
  };
}

/** Each of the four clerks has a twin, whose request fares as its own. */
function afterEarlyPut(line: string): string[] {
  const [, clerk, rest] = /^call c([1-4]) (?:append|put) (.*)/.exec(line) ?? [];
  return clerk === undefined ? [line] : [`call c${Number(clerk) + 4} early-put ${rest}`, line];
}

export const neighbourMoves = {
  // A goroutine stalls at each place in turn.
  place: movedStall(Infinity, true),
  point: movedStall(4, false),
  stall: addedStall(1),
  'long-stall': addedStall(Infinity),

  // A line is left out, or comes late.
  without: leftOut(8, /^(?:run|elect|send|release|resume|restart|snapshot|kill)/),
  'without-call': leftOut(2, /^call/),
  late: {
    weight: 2,
    matches: /^(?:call|send|release|resume|restart|snapshot)/,
    needsSuccess: true,
    choices: (line, { lines }, at) =>
      /^(?:run|elect|release)/.test(lines[at + 1] ?? '') ? [{ lines: [], ending: line, distance: 1 }] : [],
  },
  // The handlers give up before their entries commit.
  slow: {
    weight: 0.5,
    topics: serviceTopics,
    matches: /until c(?!ampaigns)/,
    choices: (line) => [{ lines: [`run ${ownNode(line)} for 2500ms`, line] }],
  },

  // Another fault happens at the same point.
  unacknowledged: {
    weight: 2,
    matches: /until c(?!ampaigns)/,
    needsSuccess: true,
    choices: (line) => [{ lines: [line.replace(/until.*/, 'for 2 round-trips, drop responses')] }],
  },
  'lost-response': {
    weight: 1,
    matches: /^call[^,]*$/,
    choices: (line) => [{ lines: [`${line}, drop responses`] }],
  },
  'late-request': {
    weight: 1,
    matches: /^call[^,]*$/,
    choices: (line) => [
      {
        lines: [`${line}, hold requests`, line.replace(/(?<=^call \S+ ).*(?= at)/, 'again')],
        ending: 'release',
        distance: Infinity,
      },
    ],
  },
  restart: followedBy('restart', withRestarts),
  snapshot: followedBy('snapshot', ['snapshots']),

  // The clients do something else.
  operation: {
    weight: 2,
    matches: /^call c\d (?:append|get)/,
    choices: (line) => [{ lines: [line.replace(/append|get/, (f) => (f === 'get' ? 'append' : 'get'))] }],
  },
  // A Put with a version can be applied twice without harm, unless it was refused, and its version has come since.
  'early-puts': {
    weight: Infinity,
    topics: ['kv-snapshots'],
    matches: lastLine,
    needsVersions: true,
    choices: (line) => [{ lines: [line], others: afterEarlyPut }],
  },
  // A new leader has served another clerk before the scenario goes on.
  bystander: {
    weight: 3,
    topics: serviceTopics,
    matches: /^elect/,
    needsSuccess: true,
    choices: (line) => [
      {
        lines: [
          line,
          `call ${bystander} get y at ${ownNode(line)}`,
          `${line.replace('elect', 'run')} until commits`,
        ],
      },
    ],
  },

  // Logs and clusters have another size.
  writes: {
    weight: 2,
    matches: /^send/,
    needsSuccess: true,
    choices: (line) => [
      { lines: [line.replace(/\d+ writes?/, (count) => (count === '1 write' ? '4 writes' : '1 write'))] },
    ],
  },
  size: {
    weight: 0.5,
    matches: lastLine,
    choices: (line, { nodes }) => [{ lines: [line], size: nodes.length === 5 ? 3 : 5 }],
  },

  // A service gets its second step from the check at the end of every run.
  decides: {
    weight: 3,
    topics: raftTopics,
    matches: lastLine,
    choices: (line, draft) =>
      [...new Set(draft.lines.flatMap(nodesIn))].flatMap((node) =>
        Object.entries(secondSteps(draft, node)).map(([way, lines]) => ({
          label: `${node}-${way}`,
          lines: [...lines, line],
        })),
      ),
  },
} satisfies Record<string, NeighbourMove>;

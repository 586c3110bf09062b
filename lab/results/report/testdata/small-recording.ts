/** A short recording of two nodes with unusual field names, in which n2 keeps an entry that conflicts with n1's. */
import type { RecordedEvent, Recording, Value, Write } from '../../../formats/recording/recording.ts';

/**
 * Markup that the recording uses as a comment, a field's name and value, a part of a message, and a print.
 */
export const markupText = `"'><img src=x></script>`;

const file = 'raft.ts';
const text = `start() { // ${markupText}
  this.slots = load();
}
tick() {
  send('n2', this.request());
}
onAppend(request) {
  this.alarm = later();
  if (request.prevLogIndex >= this.slots.length)
    this.slots.push(...request.entries);
  this.safe = request.leaderCommit;
}
later = () => now() + 150;`;

const ran = (line: number, depth = 0) => ({ file, line, depth });
const write = (name: string, value: Value, line: number, position = 0): Write => ({
  path: [name],
  value,
  at: { file, line },
  position,
});
const idle = { lines: [], writes: [], outputs: [], prints: [] };

/** The logs agree except at index 3, but only n1 has a snapshot. */
function start(node: string, snapshotIndex: number, third: string): RecordedEvent {
  const log = Array.from({ length: 30 }, (_, at) => ({ term: 1, command: at === 2 ? third : `v${at + 1}` }));
  return {
    ...idle,
    node,
    atNs: 0,
    input: { kind: 'start' },
    lines: [ran(2)],
    writes: [
      write('slots', log.slice(snapshotIndex), 2),
      write('safe', 0, 2),
      write(markupText, markupText, 2),
    ],
    status: { snapshotIndex, lastLogIndex: log.length },
  };
}

function heartbeat(id: number, leaderCommit: number): RecordedEvent[] {
  const message = { type: 'AppendEntries', id, term: 1, entries: [], leaderCommit, note: markupText };
  const output = { kind: 'request', peer: 'n2', message, at: ran(5), position: 0 } as const;
  return [
    { ...idle, node: 'n1', atNs: id * 1e7, input: { kind: 'timer' }, lines: [ran(5)], outputs: [output] },
    {
      ...idle,
      node: 'n2',
      atNs: id * 1e7 + 1e6,
      input: { kind: 'request', peer: 'n1', message },
      lines: [ran(8), ran(13, 1), { ...ran(9), held: false }, ran(11)],
      writes: [
        write('alarm', id + 150, 8),
        ...(leaderCommit > 0 ? [write('safe', leaderCommit, 11, 3)] : []),
      ],
      prints: [markupText],
    },
  ];
}

const events = [
  start('n1', 1, 'new'),
  start('n2', 0, 'old'),
  ...Array.from({ length: 100 }, (_, at) => heartbeat(at + 1, 0)).flat(),
  ...heartbeat(101, 3),
];

export const smallRecording: Recording = {
  sources: [{ file, text }],
  lines: 'ordered',
  events,
  mark: { event: events.length - 1, at: { file, line: 11 }, position: 3, values: [['slots', '2']] },
};

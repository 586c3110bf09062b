/** What a node can be seen to do in its messages. `lab/run/protocol-events.ts` derives these events. */
export const eventNames = [
  'campaigns',
  'votes',
  'is-elected',
  'steps-down',
  'appends',
  'appends-configuration',
  'acknowledges',
  'rejects',
  'commits',
  'sends-snapshot',
  'installs-snapshot',
] as const;

export type EventName = (typeof eventNames)[number];

/** The key of the drawings: each shape and colour with its meaning. */
import { termColour } from './colours.ts';

type Language = 'en' | 'zh';

const disc = (looks: string, inside = ''): string =>
  `<g class="${looks}" style="--term:${termColour(1)}"><circle class="body" cx="9" cy="9" r="7"/>${inside}</g>`;
const message = (topic: string, r = 5): string => `<circle class="${topic}" cx="9" cy="9" r="${r}"/>`;
const parcel = (topic: string): string =>
  `<rect class="${topic}" x="4" y="4" width="10" height="10" rx="2"/>`;
const square = (looks: string): string =>
  `<rect x="2" y="2" width="14" height="14" rx="3" fill="${termColour(1)}" stroke="${termColour(1)}" ${looks}/>`;

type Meaning = readonly [drawing: string, en: string, zh: string];

const meanings: Readonly<Record<'nodes' | 'messages' | 'logs', readonly Meaning[]>> = {
  nodes: [
    [disc('leader'), 'leader, in the colour of its term', '领导者，颜色表示任期'],
    [disc('pre-candidate'), 'pre-vote: asks whether it could win', 'pre-vote：询问能否当选'],
    [disc('candidate'), 'candidate: asks for votes', '候选人：正在拉票'],
    [
      '<circle class="ballot given" cx="9" cy="9" r="4"/>',
      'in a node: a vote for it',
      '节点内：一张投给它的票',
    ],
    [
      '<circle class="timer" cx="9" cy="9" r="7" pathLength="1" stroke-dasharray=".6 1" transform="rotate(-90 9 9)"/>',
      'time left until it calls an election',
      '距离发起选举的时间',
    ],
    ['<path class="link cut" d="M0 9h18"/>', 'a link that is cut', '切断的链路'],
  ],
  messages: [
    [message('election'), 'a request for a vote, or a vote', '拉票或投票'],
    [parcel('entries'), 'entries', '日志'],
    [message('answer'), 'an acknowledgement', '确认'],
    [message('refusal'), 'a refusal', '拒绝'],
    [message('heartbeat', 2.5), 'a heartbeat', '心跳'],
    [parcel('snapshot'), 'a snapshot', '快照'],
  ],
  logs: [
    [square('fill-opacity=".95"'), 'in a log: committed', '日志中：已提交'],
    [square('fill-opacity=".18"'), 'not committed', '未提交'],
    [square('fill-opacity=".18" stroke-dasharray="2 2"'), 'not on disk yet', '尚未落盘'],
    ['<rect x="0" y="5" width="18" height="8" rx="4" fill="var(--line)"/>', 'in a snapshot', '在快照里'],
  ],
};

export const keyCss = [
  '.key{display:flex;flex-wrap:wrap;gap:2px 14px;margin:0;padding:0;list-style:none;font-size:12.5px}',
  '.key svg{display:inline-block;width:15px;height:15px;vertical-align:-3px}',
].join('\n');

/** @returns HTML: a list that takes the room that there is */
export function renderKey(
  language: Language = 'en',
  of: readonly (keyof typeof meanings)[] = ['nodes', 'messages', 'logs'],
): string {
  const entries = of.flatMap((kind) => meanings[kind]);
  const items = entries.map(
    ([drawing, en, zh]) =>
      `<li><svg class="diagram" viewBox="0 0 18 18" aria-hidden="true">${drawing}</svg> ${language === 'en' ? en : zh}</li>`,
  );
  return `<ul class="key">${items.join('')}</ul>`;
}

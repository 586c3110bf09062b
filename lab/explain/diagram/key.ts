/** The legend of the diagrams. */
import { markup, type Markup } from '../../support/escape.ts';
import { termColour } from './colours.ts';

type Language = 'en' | 'zh';

const disc = (style: string): Markup =>
  markup`<g class="${style}" style="--term:${termColour(1)}"><circle class="body" cx="9" cy="9" r="7"/></g>`;
const message = (topic: string, r = 5): Markup => markup`<circle class="${topic}" cx="9" cy="9" r="${r}"/>`;
const batch = (topic: string): Markup =>
  markup`<rect class="${topic}" x="4" y="4" width="10" height="10" rx="2"/>`;
const square = (attributes: Markup): Markup =>
  markup`<rect x="2" y="2" width="14" height="14" rx="3" fill="${termColour(1)}" stroke="${termColour(1)}" ${attributes}/>`;

type Meaning = readonly [drawing: Markup, en: string, zh: string];

const meanings: Readonly<Record<'nodes' | 'messages' | 'logs', readonly Meaning[]>> = {
  nodes: [
    [disc('leader'), 'leader (coloured by term)', '领导者，颜色表示任期'],
    [disc('pre-candidate'), 'pre-candidate (pre-vote)', '预候选人（预投票）'],
    [disc('candidate'), 'candidate', '候选人'],
    [markup`<circle class="ballot given" cx="9" cy="9" r="4"/>`, 'vote received', '已获得的选票'],
    [
      markup`<circle class="timer" cx="9" cy="9" r="7" pathLength="1" stroke-dasharray=".6 1" transform="rotate(-90 9 9)"/>`,
      'remaining election timeout',
      '剩余的选举超时',
    ],
    [markup`<path class="link cut" d="M0 9h18"/>`, 'cut link', '切断的链路'],
  ],
  messages: [
    [message('election'), 'vote request or vote', '投票请求或选票'],
    [batch('entries'), 'log entries', '日志条目'],
    [message('answer'), 'acknowledgement', '确认'],
    [message('refusal'), 'rejection', '拒绝'],
    [message('heartbeat', 2.5), 'heartbeat', '心跳'],
    [batch('snapshot'), 'snapshot', '快照'],
  ],
  logs: [
    [square(markup`fill-opacity=".95"`), 'committed entry', '已提交的条目'],
    [square(markup`fill-opacity=".18"`), 'uncommitted entry', '未提交的条目'],
    [square(markup`fill-opacity=".18" stroke-dasharray="2 2"`), 'not on disk yet', '尚未落盘'],
    [
      markup`<rect x="0" y="5" width="18" height="8" rx="4" fill="var(--line)"/>`,
      'compacted into a snapshot',
      '已压缩进快照',
    ],
  ],
};

export const keyCss = [
  '.key{display:flex;flex-wrap:wrap;gap:2px 14px;margin:0;padding:0;list-style:none;font-size:12.5px}',
  '.key svg{display:inline-block;width:15px;height:15px;vertical-align:-3px}',
].join('\n');

/** Returns the legend as an HTML list that wraps to the available width. */
export function renderKey(language: Language = 'en'): Markup {
  const entries = Object.values(meanings).flat();
  const items = entries.map(
    ([drawing, en, zh]) =>
      markup`<li><svg class="diagram" viewBox="0 0 18 18" aria-hidden="true">${drawing}</svg> ${language === 'en' ? en : zh}</li>`,
  );
  return markup`<ul class="key">${items}</ul>`;
}

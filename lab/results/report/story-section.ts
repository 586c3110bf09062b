/** The story of a failure. Every step is drawn here; the page shows one at a time. */
import { renderRing } from '../diagram/ring.ts';
import { renderSpaceTime } from '../diagram/space-time.ts';
import { escaped } from '../../support/escape.ts';
import { stretchesBefore } from '../story/message-arrows.ts';
import { scenarioFor } from '../story/playground-scenarios.ts';
import { markSigns, type StoryStep, type Story } from '../story/story.ts';
import { sidesOf } from '../story/story-lines.ts';
import { timeOf, type Text } from '../story/text.ts';
import type { Facts } from '../../check/facts/facts.ts';
import { bilingual } from './html-page.ts';
import { nextCommand, type RunInfo } from './run-info.ts';
import { renderIndexes, renderLog } from '../diagram/log-strip.ts';
import type { NodeMoment } from '../diagram/moment.ts';

const texts = {
  step: (at: number, of: number, time: string): Text => ({
    en: `step ${at} of ${of} · ${time}`,
    zh: `第 ${at} 步，共 ${of} 步 · ${time}`,
  }),
  mistake: { en: 'the rule is broken', zh: '违反了规则' },
  harm: { en: 'the harm shows', zh: '后果显现' },
  lately: {
    en: 'Nodes are drawn as they last told of themselves.',
    zh: '图中的节点是它们最近一次报告的状态。',
  },
  next: { en: 'Next step →', zh: '下一步 →' },
  back: { en: '← Back', zh: '← 上一步' },
  again: { en: 'From the beginning ↺', zh: '从头开始 ↺' },
  play: { en: 'To play it:', zh: '播放这次运行：' },
  right: { en: 'To play it as it should be:', zh: '在演示页中观看正确的做法：' },
  alone: { en: 'One node shows it alone', zh: '单个节点即可重现' },
  once: { en: 'To play these steps again:', zh: '再次运行这些步骤：' },
  known: { en: 'Known from others:', zh: '其他项目中的同类错误：' },
  mended: { en: 'When it is mended:', zh: '修好之后，运行：' },
  log: { en: 'log', zh: '日志' },
  committed: { en: 'committed up to', zh: '已提交到' },
  valueOf: (key: string): Text => ({ en: `${key} here`, zh: `这里的 ${key}` }),
  legend: {
    en: 'Colour and number: the term of an entry. Full: known to be committed. Underlined: what the evidence is about.',
    zh: '颜色和数字：条目的任期。实色：已知提交。下划线：证据所涉及的条目。',
  },
  unknown: {
    en: 'From the status of the nodes; they told nothing of their entries.',
    zh: '来自各节点的状态；它们没有说明自己的条目。',
  },
  messages: {
    en: 'The last messages before this step. Brown: a vote, until its candidate leads. Green: entries. Blue: an acknowledgement, until the leader commits.',
    zh: '这一步之前的最后几条消息。棕色：选票，直到候选者当选。绿色：条目。蓝色：确认，直到领导者提交。',
  },
} as const;

export function storySection(story: Story, facts: Facts, info: RunInfo): string {
  const { playground, known } = info;
  const last = story.steps.length - 1;
  return [
    '<section class="column story" id="story">',
    ...smallTest(info),
    ...story.steps.map((step, at) => picture(story, step, at, at === last)),
    `<ol class="steps">${story.steps.map((step, at) => stepButton(step, at, at === last)).join('')}</ol>`,
    signs(story),
    `<div class="sides tiles">${sidesOf(story)
      .map(
        ([heading, says], at) =>
          `<section class="${at === 0 ? 'fail' : 'pass'}">${bilingual('h2', heading)}${bilingual('p', says)}</section>`,
      )
      .join('')}</div>`,
    ...(known === undefined ? [] : [`<p>${bilingual('span', texts.known)} ${escaped(known)}</p>`]),
    ...playedRight(story),
    '<p class="row">',
    bilingual(
      'button',
      texts.again,
      `id="story-on" data-next="${texts.next.en}" data-next-zh="${texts.next.zh}"`,
    ),
    bilingual('button', texts.back, 'id="story-back"'),
    `<span>${bilingual('span', playground === undefined ? texts.mended : texts.play)} <code>${escaped(nextCommand(info))}</code></span>`,
    '</p>',
    ...messages(story, facts),
    '</section>',
  ].join('\n');
}

function messages({ steps }: Story, facts: Facts): string[] {
  const timesNs = steps.map(({ atNs }) => atNs);
  return stretchesBefore(timesNs, facts).map(
    (stretch, at) =>
      `<figure data-messages="${at}"${at === steps.length - 1 ? '' : ' hidden'}><div class="space-time" tabindex="0">${renderSpaceTime(stretch, timesNs[at])}</div>${bilingual('small', texts.messages)}</figure>`,
  );
}

/** The fewest steps that show the failure, and the command that plays them. */
function smallTest({ smallTest: test }: RunInfo): string[] {
  if (test === undefined) return [];
  return [
    '<div class="small-test">',
    bilingual('h2', texts.alone),
    `<ol>${test.steps.map((step) => `<li>${escaped(step)}</li>`).join('')}</ol>`,
    `<p><b>${escaped(test.seen)}</b></p>`,
    `<p>${bilingual('span', texts.once)} <code>${escaped(test.again)}</code></p>`,
    '</div>',
  ];
}

/** Explains the marks of the steps, and why a follower may seem to be ahead of its leader. */
function signs({ steps }: Story): string {
  const marks = (['mistake', 'harm'] as const).filter((mark) => steps.some((step) => step.mark === mark));
  const explained = marks.map((mark) => `<span>${markSigns[mark]} ${bilingual('span', texts[mark])}</span>`);
  return `<p class="signs row small">${[...explained, bilingual('span', texts.lately)].join('')}</p>`;
}

/** Leads to the same situation with the rule in force. */
function playedRight({ rule }: Story): string[] {
  const scene = rule && scenarioFor[rule];
  if (scene === undefined) return [];
  return [`<p>${bilingual('span', texts.right)} <code>docs/playground.html#scene=${scene}</code></p>`];
}

function picture(story: Story, step: StoryStep, at: number, isCurrent: boolean): string {
  return [
    `<div data-picture="${at}"${isCurrent ? '' : ' hidden'}>`,
    bilingual('small', texts.step(at + 1, story.steps.length, timeOf(step.atNs))),
    bilingual('p', step.says, 'class="says" aria-live="polite"'),
    ...printedLines(step),
    `<div class="view">${renderRing(step.moment)}<div>${storyLogs(story, step)}</div></div>`,
    '</div>',
  ].join('');
}

/** The node's own words, such as those of `DPrintf` in MIT's course. */
function printedLines({ printed }: StoryStep): string[] {
  if (printed === undefined) return [];
  return [
    `<pre class="printed">${printed.lines.map((line) => `${escaped(printed.node)}: ${escaped(line)}`).join('\n')}</pre>`,
  ];
}

function stepButton({ atNs, title, mark }: StoryStep, at: number, isCurrent: boolean): string {
  const sign = mark === undefined ? '' : ` ${markSigns[mark]}`;
  return `<li><button data-to="${at}"${mark === undefined ? '' : ` class="${mark}"`}${isCurrent ? ' aria-current="step"' : ''}><b>${at + 1} · ${timeOf(atNs)}${sign}</b>${bilingual('span', title)}</button></li>`;
}

/** The nodes at a step, as a table: their logs below each other, and the value of the key. */
function storyLogs({ steps, key, marked }: Story, { moment, part, mark, node: speaker }: StoryStep): string {
  // A column stays from the first step to the last.
  const occurs = (of: (node: NodeMoment) => boolean): boolean =>
    steps.some((step) => step.moment.nodes.some(of));
  const hasLogs = occurs(({ entries }) => entries.length > 0);
  const hasValues = occurs(({ registers }) => registers.size > 0);
  const row = (node: NodeMoment): string => {
    const { id, role, state, registers, commitIndex } = node;
    const leads = role === 'leader' && state === 'up' ? ' ★' : '';
    const log = hasLogs ? renderLog(node, part.from, part.count) : String(commitIndex);
    const value = shortened(registers.get(key ?? '') ?? '?');
    const speaks = id === speaker ? ` class="speaks ${mark ?? ''}"` : '';
    return `<tr${speaks}><th>${escaped(id)}${leads}</th><td>${log}</td>${hasValues ? `<td class="value mono">${escaped(value)}</td>` : ''}</tr>`;
  };
  const head = hasLogs
    ? `${bilingual('th', texts.log)}<td>${renderIndexes(part.from, part.count, marked)}</td>`
    : `<td></td>${bilingual('th', texts.committed)}`;
  return [
    `<table><tr>${head}${hasValues ? bilingual('th', texts.valueOf(key ?? '')) : ''}</tr>`,
    ...moment.nodes.map(row),
    '</table>',
    bilingual('small', hasLogs ? texts.legend : texts.unknown),
  ].join('');
}

const valueMax = 16;

function shortened(value: string): string {
  return value.length > valueMax ? `${value.slice(0, valueMax)}…` : value;
}

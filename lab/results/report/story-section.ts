/**
 * Renders the story, the step-by-step explanation of a failure, in `report.html`. The HTML contains all
 * steps, and the page script shows one at a time.
 */
import { renderRing } from '../diagram/ring.ts';
import { renderSpaceTime } from '../diagram/space-time.ts';
import { joined, markup, stacked, type Markup } from '../../support/escape.ts';
import { windowsBefore } from '../story/message-arrows.ts';
import { scenarioFor } from '../story/playground-scenarios.ts';
import { markSigns, type StoryStep, type Story } from '../story/story.ts';
import { sidesOf } from '../story/story-lines.ts';
import { timeOf, type Text } from '../story/text.ts';
import type { Facts } from '../../check/facts/facts.ts';
import { bilingual } from './html-page.ts';
import type { Judgement } from '../../check/verdict.ts';
import { describeFailureFaults } from './failure-faults.ts';
import { nextCommand, type RunInfo } from './run-info.ts';
import { renderIndexes, renderLog } from '../diagram/log-strip.ts';
import type { NodeMoment } from '../diagram/moment.ts';

const texts = {
  step: (at: number, of: number, time: string): Text => ({
    en: `step ${at} of ${of} · ${time}`,
    zh: `第 ${at} 步，共 ${of} 步 · ${time}`,
  }),
  violation: { en: 'rule violation', zh: '违反规则' },
  symptom: { en: 'visible symptom', zh: '可见的症状' },
  lastReported: {
    en: 'Each node is shown in the state that it last reported.',
    zh: '图中的节点是它们最近一次报告的状态。',
  },
  next: { en: 'Next step →', zh: '下一步 →' },
  back: { en: '← Back', zh: '← 上一步' },
  again: { en: 'Start over ↺', zh: '从头开始 ↺' },
  play: { en: 'To watch this run:', zh: '观看这次运行：' },
  correct: { en: 'See the correct behaviour in the playground:', zh: '在演示页中观看正确的做法：' },
  reproducer: { en: 'Minimal reproducer (single node)', zh: '最小复现用例（单节点）' },
  faults: { en: 'Steps of the plan before the failure', zh: '失败之前的计划步骤' },
  replay: { en: 'To replay it:', zh: '重放：' },
  known: { en: 'The same bug in other projects:', zh: '其他项目中的同类缺陷：' },
  afterFix: { en: 'After fixing the bug, run:', zh: '修复之后，运行：' },
  log: { en: 'log', zh: '日志' },
  committed: { en: 'commit index', zh: '已提交到' },
  valueOf: (key: string): Text => ({ en: `value of ${key}`, zh: `${key} 的值` }),
  legend: {
    en: 'Colour and number show an entry’s term. Solid entries are known to be committed. Underlined indexes appear in the evidence.',
    zh: '颜色和数字：条目的任期。实色：已知提交。下划线：证据所涉及的条目。',
  },
  unknown: {
    en: 'This view is based on the nodes’ status responses, which do not include log entries.',
    zh: '数据来自各节点的状态响应，日志条目未知。',
  },
  messages: {
    en: 'The last messages before this step. Gold arrows are votes, and end when the candidate is elected. Green arrows are log entries. Blue arrows are acknowledgements, and end when the leader commits.',
    zh: '这一步之前的最后几条消息。金色：选票，直到候选人当选。绿色：条目。蓝色：确认，直到领导者提交。',
  },
} as const;

export function storySection(story: Story, facts: Facts, info: RunInfo): Markup {
  const { playground, known } = info;
  const last = story.steps.length - 1;
  return stacked([
    markup`<section class="column story" id="story">`,
    ...reproducerSection(info),
    ...story.steps.map((step, at) => picture(story, step, at, at === last)),
    markup`<ol class="steps">${story.steps.map((step, at) => stepButton(step, at, at === last))}</ol>`,
    markLegend(story),
    markup`<div class="sides tiles">${sidesOf(story).map(
      ([heading, sentence], at) =>
        markup`<section class="${at === 0 ? 'fail' : 'pass'}">${bilingual('h2', heading)}${bilingual('p', sentence)}</section>`,
    )}</div>`,
    ...(known === undefined ? [] : [markup`<p>${bilingual('span', texts.known)} ${known}</p>`]),
    ...playgroundCommand(story, info),
    markup`<p class="row">`,
    bilingual(
      'button',
      texts.again,
      markup`id="story-next" data-next="${texts.next.en}" data-next-zh="${texts.next.zh}"`,
    ),
    bilingual('button', texts.back, markup`id="story-back"`),
    markup`<span>${bilingual('span', playground === undefined ? texts.afterFix : texts.play)} <code>${nextCommand(info)}</code></span>`,
    markup`</p>`,
    ...messages(story, facts),
    markup`</section>`,
  ]);
}

function messages({ steps }: Story, facts: Facts): Markup[] {
  const timesNs = steps.map(({ atNs }) => atNs);
  return windowsBefore(timesNs, facts).map(
    (timeWindow, at) =>
      markup`<figure data-messages="${at}"${at === steps.length - 1 ? '' : ' hidden'}><div class="space-time" tabindex="0">${renderSpaceTime(timeWindow, timesNs[at])}</div>${bilingual('small', texts.messages)}</figure>`,
  );
}

export function faultsSection(judgement: Judgement): Markup[] {
  const items = describeFailureFaults(judgement).map((line) => markup`<li>${line}</li>`);
  if (items.length === 0) return [];
  return [markup`<section class="column">${bilingual('h2', texts.faults)}<ul>${items}</ul></section>`];
}

/** Renders the reproducer's steps and its replay command. */
function reproducerSection({ reproducer: test }: RunInfo): Markup[] {
  if (test === undefined) return [];
  return [
    markup`<div class="reproducer">`,
    bilingual('h2', texts.reproducer),
    markup`<ol>${test.steps.map((step) => markup`<li>${step}</li>`)}</ol>`,
    markup`<p><b>${test.seen}</b></p>`,
    markup`<p>${bilingual('span', texts.replay)} <code>${test.again}</code></p>`,
    markup`</div>`,
  ];
}

/**
 * Renders the legend for the symbols that mark the steps. The legend also explains that each node is shown in
 * its last reported state. Without that note, readers would wonder why a follower can be ahead of its leader.
 */
function markLegend({ steps }: Story): Markup {
  const marks = (['violation', 'symptom'] as const).filter((mark) =>
    steps.some((step) => step.mark === mark),
  );
  const explained = marks.map(
    (mark) => markup`<span>${markSigns[mark]} ${bilingual('span', texts[mark])}</span>`,
  );
  return markup`<p class="signs row small">${[...explained, bilingual('span', texts.lastReported)]}</p>`;
}

/** Gives the command for the playground scenario in which correct nodes face the same situation. */
function playgroundCommand({ rule }: Story, { command }: RunInfo): Markup[] {
  const scenario = rule && scenarioFor[rule];
  if (scenario === undefined) return [];
  return [markup`<p>${bilingual('span', texts.correct)} <code>${command} playground ${scenario}</code></p>`];
}

function picture(story: Story, step: StoryStep, at: number, isCurrent: boolean): Markup {
  return joined([
    markup`<div data-picture="${at}"${isCurrent ? '' : ' hidden'}>`,
    bilingual('small', texts.step(at + 1, story.steps.length, timeOf(step.atNs))),
    bilingual('p', step.sentence, markup`class="sentence" aria-live="polite"`),
    ...printedLines(step),
    markup`<div class="view">${renderRing(step.moment)}<div>${storyLogs(story, step)}</div></div>`,
    markup`</div>`,
  ]);
}

/**
 * Renders the debug output that a node printed at this step, such as a student's `DPrintf` lines in MIT's
 * course.
 */
function printedLines({ printed }: StoryStep): Markup[] {
  if (printed === undefined) return [];
  return [
    markup`<pre class="printed">${printed.lines.map((line) => `${printed.node}: ${line}`).join('\n')}</pre>`,
  ];
}

function stepButton({ atNs, title, mark }: StoryStep, at: number, isCurrent: boolean): Markup {
  const sign = mark === undefined ? '' : ` ${markSigns[mark]}`;
  return markup`<li><button data-to="${at}"${mark === undefined ? '' : markup` class="${mark}"`}${isCurrent ? markup` aria-current="step"` : ''}><b>${at + 1} · ${timeOf(atNs)}${sign}</b>${bilingual('span', title)}</button></li>`;
}

/**
 * Renders a table of the nodes at this step of the explanation. Each row shows a node's log, and the node's
 * value for the key on which the failure occurred.
 */
function storyLogs(
  { steps, key, marked }: Story,
  { moment, part, mark, node: responder }: StoryStep,
): Markup {
  // Show a column in all steps if any step has data for it, so that the table keeps its layout.
  const occurs = (of: (node: NodeMoment) => boolean): boolean =>
    steps.some((step) => step.moment.nodes.some(of));
  const hasLogs = occurs(({ entries }) => entries.length > 0);
  const hasValues = occurs(({ registers }) => registers.size > 0);
  const row = (node: NodeMoment): Markup => {
    const { id, role, state, registers, commitIndex } = node;
    const leads = role === 'leader' && state === 'up' ? ' ★' : '';
    const log = hasLogs ? renderLog(node, part.from, part.count) : commitIndex;
    const value = shortened(registers.get(key ?? '') ?? '?');
    const rowClass = id === responder ? markup` class="responder ${mark ?? ''}"` : '';
    return markup`<tr${rowClass}><th>${id}${leads}</th><td>${log}</td>${hasValues ? markup`<td class="value mono">${value}</td>` : ''}</tr>`;
  };
  const head = hasLogs
    ? markup`${bilingual('th', texts.log)}<td>${renderIndexes(part.from, part.count, marked)}</td>`
    : markup`<td></td>${bilingual('th', texts.committed)}`;
  return joined([
    markup`<table><tr>${head}${hasValues ? bilingual('th', texts.valueOf(key ?? '')) : ''}</tr>`,
    ...moment.nodes.map(row),
    markup`</table>`,
    bilingual('small', hasLogs ? texts.legend : texts.unknown),
  ]);
}

const valueMax = 16;

function shortened(value: string): string {
  return value.length > valueMax ? `${value.slice(0, valueMax)}…` : value;
}

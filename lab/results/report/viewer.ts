/**
 * The step-by-step view of a failure, which runs and test cases share. The HTML contains all steps, and the page
 * script shows one at a time. Nothing here needs Node, so it also runs in a browser.
 */
import type { SourceLocation } from '../../formats/source-location.ts';
import { joined, markup, nothing, stacked, type Markup } from '../../support/escape.ts';
import type { TimeWindow } from '../diagram/moment.ts';
import { renderRing } from '../diagram/ring.ts';
import { renderSpaceTime } from '../diagram/space-time.ts';
import { actionUnlessQuoted, describeLocation } from '../story/source-story.ts';
import { markSigns, type Story, type StoryStep } from '../story/story.ts';
import { timeOf, type Text } from '../story/text.ts';
import { bilingual } from './html-page.ts';
import { labelledMessages, type LabelledMessages } from './labelled-messages.ts';
import { nodeTable } from './node-table.ts';
import { excerptHtml } from './source-section.ts';

export interface ViewerStep extends StoryStep {
  /** The messages before the step, rendered to scale below the view. */
  readonly traffic?: TimeWindow | undefined;
  /** The step's messages, if they are few enough to label. They take the place of the ring of nodes. */
  readonly messages?: LabelledMessages;
  /** Set if the step has a message that causes or shows the failure. */
  readonly isKey?: boolean;
}

/** A page that explains what the node got wrong, such as a step of the tutorial. */
export interface ViewerLink {
  readonly text: string;
  readonly href: string;
}

export interface View extends Pick<Story, 'key' | 'marked'> {
  readonly steps: readonly ViewerStep[];
  /** The position of the step that is shown first. By default, the last. */
  readonly opensAt?: number | undefined;
  /** Says where the states of the nodes come from. */
  readonly stateNote: Text;
  readonly sides: readonly Side[];
  /** What the page says above the view. The view does not repeat it. */
  readonly headline?: string;
  readonly location?: SourceLocation | undefined;
  readonly link?: ViewerLink | undefined;
}

/** A paragraph below the steps, about what went wrong (`fail`) or about what is right (`pass`). */
export interface Side {
  readonly style: 'fail' | 'pass';
  readonly heading: Text;
  readonly sentence: Text;
}

/** What only one kind of report has. */
export interface Additions {
  readonly above?: readonly Markup[];
  readonly below?: readonly Markup[];
  readonly besideButtons?: Markup;
}

const keySign = '◆';

const texts = {
  step: (at: number, of: number, time: string): Text => ({
    en: `step ${at} of ${of} · ${time}`,
    zh: `第 ${at} 步，共 ${of} 步 · ${time}`,
  }),
  violation: { en: 'rule violation', zh: '违反规则' },
  symptom: { en: 'visible symptom', zh: '可见的症状' },
  key: { en: 'key message', zh: '关键消息' },
  next: { en: 'Next step →', zh: '下一步 →' },
  back: { en: '← Back', zh: '← 上一步' },
  again: { en: 'Start over ↺', zh: '从头开始 ↺' },
  showsAt: { en: 'It shows at', zh: '问题显现于' },
  earlier: { en: 'The cause may be in code that ran earlier.', zh: '原因可能在更早执行的代码中。' },
  read: { en: 'Read:', zh: '阅读：' },
  traffic: {
    en: 'The last messages before this step. Gold arrows are votes, and end when the candidate is elected. Green arrows are log entries. Blue arrows are acknowledgements, and end when the leader commits.',
    zh: '这一步之前的最后几条消息。金色：选票，直到候选人当选。绿色：条目。蓝色：确认，直到领导者提交。',
  },
} as const;

export function renderViewer(
  id: string,
  view: View,
  { above = [], below = [], besideButtons = nothing }: Additions = {},
): Markup {
  const { steps, opensAt = steps.length - 1, sides, location, link } = view;
  const tiles = [
    ...(location === undefined ? [] : [sourceTile(location, view.headline)]),
    ...sides.map(
      ({ style, heading, sentence }) =>
        markup`<section class="${style}">${bilingual('h2', heading)}${bilingual('p', sentence)}</section>`,
    ),
  ];
  return stacked([
    markup`<section class="column story" id="${id}">`,
    ...above,
    markup`<div class="pictures">${steps.map((step, at) => picture(view, step, at, at === opensAt))}</div>`,
    markup`<ol class="steps">${steps.map((step, at) => stepButton(step, at, at === opensAt))}</ol>`,
    markLegend(view),
    markup`<div class="sides tiles">${tiles}</div>`,
    markup`<p class="row">`,
    steps.length === 0 ? nothing : buttons(opensAt === steps.length - 1),
    link === undefined
      ? nothing
      : markup`<span>${bilingual('span', texts.read)} <a href="${link.href}">${link.text}</a></span>`,
    besideButtons,
    markup`</p>`,
    ...below,
    ...steps.map((step, at) => traffic(step, at, at === opensAt)),
    markup`</section>`,
  ]);
}

function buttons(isAtEnd: boolean): Markup {
  const label = (name: 'next' | 'again', isShown: boolean): Markup =>
    bilingual('span', texts[name], isShown ? nothing : markup`hidden`);
  return joined([
    markup`<button class="forward">${label('next', !isAtEnd)}${label('again', isAtEnd)}</button>`,
    bilingual('button', texts.back, markup`class="back"`),
  ]);
}

function picture(view: View, step: ViewerStep, at: number, isCurrent: boolean): Markup {
  const { atNs, sentence, printed, messages, moment } = step;
  const lines = printed?.lines.map((line) => `${printed.node}: ${line}`);
  return joined([
    markup`<div data-picture="${at}"${isCurrent ? '' : ' hidden'}>`,
    bilingual('small', texts.step(at + 1, view.steps.length, timeOf(atNs))),
    bilingual('p', sentence, markup`class="sentence" aria-live="polite"`),
    lines === undefined ? nothing : markup`<pre class="printed">${lines.join('\n')}</pre>`,
    markup`<div class="view">${messages === undefined ? renderRing(moment) : labelledMessages(messages)}`,
    markup`<div>${nodeTable(view, step, messages !== undefined)}</div></div>`,
    markup`</div>`,
  ]);
}

function stepButton({ atNs, title, mark, isKey }: ViewerStep, at: number, isCurrent: boolean): Markup {
  const style = mark ?? (isKey === true ? 'is-key' : undefined);
  const sign = style === undefined ? '' : ` ${style === 'is-key' ? keySign : markSigns[style]}`;
  return markup`<li><button data-to="${at}"${style === undefined ? '' : markup` class="${style}"`}${isCurrent ? markup` aria-current="step"` : ''}><b>${at + 1} · ${timeOf(atNs)}${sign}</b>${bilingual('span', title)}</button></li>`;
}

function markLegend({ steps, stateNote }: View): Markup {
  const explained = (['violation', 'symptom'] as const)
    .filter((mark) => steps.some((step) => step.mark === mark))
    .map((mark) => markup`<span>${markSigns[mark]} ${bilingual('span', texts[mark])}</span>`);
  if (steps.some(({ isKey }) => isKey === true))
    explained.push(markup`<span>${keySign} ${bilingual('span', texts.key)}</span>`);
  return markup`<p class="signs row small">${[...explained, bilingual('span', stateNote)]}</p>`;
}

function sourceTile(location: SourceLocation, headline = ''): Markup {
  return joined([
    markup`<section class="fail location"><h2>${bilingual('span', texts.showsAt)} ${describeLocation(location)}</h2>`,
    markup`<p>${actionUnlessQuoted(location, headline).map((action) => `${action}. `)}${bilingual('span', texts.earlier, markup`class="soft"`)}</p>`,
    location.excerpt.length === 0 ? nothing : markup`<pre tabindex="0">${excerptHtml(location)}</pre>`,
    markup`</section>`,
  ]);
}

function traffic({ traffic: timeWindow, atNs }: ViewerStep, at: number, isCurrent: boolean): Markup {
  if (timeWindow === undefined) return nothing;
  return markup`<figure data-messages="${at}"${isCurrent ? '' : ' hidden'}><div class="space-time" tabindex="0">${renderSpaceTime(timeWindow, atNs)}</div>${bilingual('small', texts.traffic)}</figure>`;
}

/**
 * The step-by-step view, which all kinds of failure share. The HTML has the explanation and the packed data, and the
 * script in `page/viewer` renders the panes. Nothing here needs Node, so it also runs in a browser.
 */
import { actionUnlessQuoted } from '../../explain/story/quoted-action.ts';
import type { Recording } from '../../formats/recording/recording.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import { joined, markup, nothing, stacked, type Markup } from '../../support/escape.ts';
import { excerpt } from '../../support/excerpt.ts';
import { describeLocation } from '../../explain/story/source-story.ts';
import type { Text } from '../../explain/story/text.ts';
import { bilingual } from './html-page.ts';
import { packedJson } from './packed-data.ts';
import { thrownAt, type ViewData } from './view-data.ts';

/** A page that explains what the node got wrong, such as a step of the tutorial. */
export interface ViewerLink {
  readonly text: string;
  readonly href: string;
}

export interface ViewerContent extends ViewData {
  /** What the check observed. */
  readonly headline: Text;
  readonly sides: readonly ViewerNote[];
  readonly link?: ViewerLink | undefined;
  /** The chart of the events that prove the failure. */
  readonly proof?: Markup | undefined;
}

/** A paragraph below the panes, about what went wrong (`fail`) or about what is right (`pass`). */
export interface ViewerNote {
  readonly style: 'fail' | 'pass';
  readonly heading: Text;
  readonly sentence: Text;
}

/** What only one kind of report has. */
interface Additions {
  readonly heading?: Markup | undefined;
  readonly below?: readonly Markup[];
}

const texts = {
  showsAt: { en: 'It shows at', zh: '问题显现于' },
  startAt: { en: 'Start at', zh: '从这里读起：' },
  suggestion: {
    en: 'This line is a suggestion, and may be correct.',
    zh: '这一行只是建议，它本身可能没有错。',
  },
  earlier: { en: 'The cause may be in code that ran earlier.', zh: '原因可能在更早执行的代码中。' },
  proof: { en: 'The proof, node by node', zh: '各节点上的证据' },
  read: { en: 'Read:', zh: '阅读：' },
  result: { en: 'The result of the check', zh: '检查的结果' },
} as const;

const exceptionLengthMax = 200;

export function exceptionHeadline(recording: Recording | undefined): Text | undefined {
  const event = recording?.events[thrownAt(recording)];
  if (event?.exception === undefined) return undefined;
  const message = excerpt(event.exception.message.split('\n', 1)[0] ?? '', exceptionLengthMax);
  return { en: `${event.node} threw ${message}`, zh: `${event.node} 抛出异常：${message}` };
}

/** Returns what the page says above the view. */
export function headlineOf({ recording, headline }: Pick<ViewerContent, 'recording' | 'headline'>): Text {
  return exceptionHeadline(recording) ?? headline;
}

export function renderViewer(
  id: string,
  view: ViewerContent,
  { heading = nothing, below = [] }: Additions = {},
): Markup {
  const { headline, sides, link, proof, ...data } = view;
  const { captions, recording, location } = data;
  const shown = headlineOf(view);
  const tiles = [
    ...(shown === headline ? [] : [sideTile({ style: 'fail', heading: texts.result, sentence: headline })]),
    ...(location === undefined ? markTiles(recording) : [locationTile(location, shown.en)]),
    ...sides.map(sideTile),
  ];
  const hasEvents = captions.length > 0 || (recording?.events.length ?? 0) > 0;
  const packed = packedJson(hasEvents ? data : { ...data, captions: [{ sentence: headline }] });
  return stacked([
    markup`<section class="story" id="${id}">`,
    heading,
    markup`<div class="viewer${recording === undefined ? '' : ' recorded'}" data-view="${packed}"></div>`,
    link === undefined
      ? nothing
      : markup`<p class="read">${bilingual('span', texts.read)} <a href="${link.href}">${link.text}</a></p>`,
    markup`<div class="sides tiles">${tiles}</div>`,
    proof === undefined ? nothing : markup`<div class="proof">${bilingual('h2', texts.proof)}${proof}</div>`,
    ...below,
    markup`</section>`,
  ]);
}

function sideTile({ style, heading, sentence }: ViewerNote): Markup {
  return markup`<section class="${style}">${bilingual('h2', heading)}${bilingual('p', sentence)}</section>`;
}

function locationTile(location: SourceLocation, headline: string): Markup {
  return joined([
    markup`<section class="fail"><h2>${bilingual('span', texts.showsAt)} ${describeLocation(location)}</h2>`,
    markup`<p>${actionUnlessQuoted(location, headline).map((action) => `${action}. `)}${bilingual('span', texts.earlier, markup`class="soft"`)}</p>`,
    markup`</section>`,
  ]);
}

/** Says why the view opens at its line, if the recording has a reason. */
function markTiles(recording: Recording | undefined): Markup[] {
  const { at, reason } = recording?.mark ?? {};
  if (at === undefined || reason === undefined) return [];
  return [
    joined([
      markup`<section class="fail"><h2>${bilingual('span', texts.startAt)} ${at.file}:${at.line}</h2>`,
      markup`<p>${reason}. ${bilingual('span', texts.suggestion, markup`class="soft"`)}</p></section>`,
    ]),
  ];
}

export function folded(summary: string, text: string): Markup {
  if (text === '') return nothing;
  return markup`<details><summary>${summary}</summary><pre tabindex="0">${text}</pre></details>`;
}

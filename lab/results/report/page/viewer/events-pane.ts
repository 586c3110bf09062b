/** Renders the list of events. */
import type { RecordedEvent } from '../../../../formats/recording/recording.ts';
import { joined, markup, nothing, type Markup } from '../../../../support/escape.ts';
import { markSigns } from '../../../../explain/story/story.ts';
import type { Caption } from '../../view-data.ts';
import { titleOf, typeOf } from './describe-event.ts';
import { classes, runsOf, type PaneContext } from './pane.ts';
import type { EventRow } from './rows.ts';
import type { ViewerTexts } from './texts.ts';

export function eventsPane(context: PaneContext): Markup {
  const { session, texts, on } = context;
  const runs = runsOf(session.listed, (at) => session.unfolded.has(at) || session.rows[at]?.rank === 'key');
  return joined(
    runs.map(({ isShown, items }) => {
      if (isShown || items.length === 1) return items.map((at) => option(context, at));
      const [from = 0, to = 0] = [items[0], items.at(-1)];
      return markup`<div role="option" class="gap" ${on(`gap ${from}`, () => session.unfold(from, to))}>⋯ ${texts.moreEvents(items.length)}</div>`;
    }),
  );
}

export function timeOfRow({ event, captions }: EventRow): string {
  const atNs = (event ?? captions[0])?.atNs;
  return atNs === undefined ? '' : `${(atNs / 1e9).toFixed(3)} s`;
}

function option(context: PaneContext, at: number): Markup {
  const { session, texts, id, on } = context;
  const row = session.rows[at] ?? session.row;
  const { event, captions, rank } = row;
  const isSelected = at === session.place.row;
  const isFailure = at === session.start.row || event?.exception !== undefined;
  return joined([
    markup`<div role="option" id="${id}-${at}" aria-selected="${String(isSelected)}" class="${classes({ [rank]: true, failure: isFailure, 'in-view': isSelected })}" ${on(`row ${at}`, () => session.go(session.placeOfRow(at)))}>`,
    markup`<span class="time">${timeOfRow(row)}</span><div>`,
    event === undefined
      ? nothing
      : markup`<p class="title">${titleOf(event, texts)} <span class="soft">${summaryOf(event, texts)}</span></p>`,
    captions.map((caption) => captionLine(context, caption)),
    markup`</div></div>`,
  ]);
}

function summaryOf({ exception, outputs, writes }: RecordedEvent, texts: ViewerTexts): string {
  const sent = outputs.flatMap((output) =>
    output.kind === 'request' ? `→ ${typeOf(output.message, texts) ?? texts.request}` : [],
  );
  return exception?.message ?? [...new Set([...sent, ...writes.map(({ path }) => path[0])])].join(', ');
}

function captionLine({ texts, language }: PaneContext, { sentence, mark, isKey }: Caption): Markup {
  const kind = mark ?? (isKey === true ? 'key' : undefined);
  const sign =
    kind === undefined
      ? nothing
      : markup`<b class="sign ${kind}" title="${texts.marks[kind]}">${kind === 'key' ? '◆' : markSigns[kind]}</b> `;
  return markup`<p class="caption">${sign}${sentence[language]}</p>`;
}

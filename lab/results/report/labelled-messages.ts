/** Renders a few messages as numbered arrows, and lists what each one says. */
import { markup, nothing, type Markup } from '../../support/escape.ts';
import type { TimeWindow, MessageCategory } from '../../explain/diagram/moment.ts';
import { renderBadge, renderSpaceTime } from '../../explain/diagram/space-time.ts';
import { logTimeOf } from '../../explain/story/source-story.ts';

interface MessageLabel {
  /** The number on the arrow. Undefined for an event, such as a restart. */
  readonly number: number | undefined;
  readonly topic: MessageCategory;
  readonly atNs: number;
  readonly text: string;
  readonly isKey: boolean;
  /** Set if the message belongs to an earlier step. */
  readonly isEarlier: boolean;
  /** Set if messages are left out between this one and the one above. */
  readonly followsGap: boolean;
}

interface LabelledMessages {
  readonly arrows: TimeWindow;
  readonly labels: readonly MessageLabel[];
}

export function labelledMessages({ arrows, labels }: LabelledMessages): Markup {
  return markup`<div class="labelled">${renderSpaceTime(arrows)}<ol class="labels">${labels.map(label)}</ol></div>`;
}

function label({ number, topic, atNs, text, isKey, isEarlier, followsGap }: MessageLabel): Markup {
  const badge = number === undefined ? nothing : renderBadge(number, topic, 9, 9);
  const style = [
    ...(isKey ? ['is-key'] : []),
    ...(isEarlier ? ['earlier'] : []),
    ...(followsGap ? ['follows-gap'] : []),
  ].join(' ');
  return markup`<li class="${style}"><svg class="diagram" viewBox="0 0 18 18">${badge}</svg><span class="soft">${logTimeOf(atNs)}</span><span>${isKey ? '◆ ' : ''}${text}</span></li>`;
}

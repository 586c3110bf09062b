/** Renders what the node received in the selected event, and everything that it did. */
import { fieldsAfter, valueAt, writesUntil } from '../../../../formats/recording/fields.ts';
import {
  isSameLine,
  type Caused,
  type Output,
  type RecordedEvent,
  type Recording,
} from '../../../../formats/recording/recording.ts';
import { joined, markup, nothing, type Content, type Markup } from '../../../../support/escape.ts';
import { formatContent, subjectOf } from './describe-event.ts';
import { classes, valueLink, type PaneContext } from './pane.ts';
import type { ViewerTexts } from './texts.ts';
import { formatPath, formatValue, isList } from '../../../../formats/recording/values.ts';

interface Item extends Caused {
  readonly label: keyof ViewerTexts['labels'];
  readonly content: Content;
}

const valueLengthMax = 80;
/** A longer message is folded. */
const shortLengthMax = 200;
const contentLengthMax = 20_000;
/** Finding the old value of a write replays the event up to it, so only this many get one. */
const oldValuesMax = 100;

export function detailsPane(context: PaneContext): Markup {
  const { session, texts, language } = context;
  const { event, captions } = session.row;
  const { recording } = session.data;
  const printed = printItems(event?.prints ?? captions[0]?.printed ?? [], event === undefined, texts);
  if (event === undefined || recording === undefined)
    return markup`<p class="note">${captions[0]?.sentence[language] ?? ''}</p>${list(context, printed)}`;
  const { exception, outputs, input } = event;
  const effects = [
    ...writeItems(context, recording, event),
    ...outputs.map((output) => outputItem(context, output)),
  ];
  const items: Item[] = [
    ...(exception === undefined
      ? []
      : [{ ...exception, label: 'exception', content: exception.message } as const]),
    ...markedItems(context, recording),
    ...leadItems(context, recording),
    ...inputItems(context, event),
    ...effects.toSorted((a, b) => (a.position ?? event.lines.length) - (b.position ?? event.lines.length)),
    ...printed,
  ];
  const isIgnored = effects.length === 0 && !['stop', 'pause', 'resume'].includes(input.kind);
  return joined([list(context, items), isIgnored ? markup`<p class="note">${texts.noEffect}</p>` : nothing]);
}

/** A structured log is folded, unless it is what a recorded event printed. */
function printItems(lines: readonly string[], mayFold: boolean, texts: ViewerTexts): Item[] {
  const text = lines.join('\n');
  if (text === '') return [];
  const content =
    mayFold && /^\S+: \{"/m.test(text)
      ? markup`<details><summary>${texts.jsonLines(lines.length)}</summary>${text}</details>`
      : text;
  return [{ label: 'print', content }];
}

function list({ session, texts, on }: PaneContext, items: readonly Item[]): Markup {
  const { row, values, position: now = Infinity } = session.place;
  const rendered = items.map(({ label, content, at, position }, index) => {
    const go = on(`item ${index}`, () => session.go({ row, values, at, position }));
    const line =
      at === undefined ? nothing : markup`<button class="link" ${go}>${texts.line(at.line)}</button>`;
    const style = classes({
      failed: label === 'exception',
      later: (position ?? -1) > now,
      current: position === now,
      'in-view': position === now && session.place !== session.start,
    });
    return markup`<li class="${style}"><span class="soft">${texts.labels[label]}</span><div class="mono">${content}</div>${line}</li>`;
  });
  return markup`<ul class="effects">${rendered}</ul>`;
}

/** The values are those before the marked line, which may overwrite them. */
function markedItems(context: PaneContext, recording: Recording): Item[] {
  const { session } = context;
  const { values, position } = session.start;
  if (session.place !== session.start || values === undefined || values.paths.length === 0) return [];
  const fields = fieldsAfter(writesUntil(recording, values.node, { event: session.row.upTo, position }));
  const content = values.paths.map((path) => {
    const value = valueAt(fields, path);
    const text = `${formatPath(path)}${value === undefined ? '' : ` = ${formatValue(value, valueLengthMax / 2)}`}`;
    return markup`<span class="highlighted">${valueLink(context, values.node, path, text)}</span> `;
  });
  return [{ label: 'marked', content }];
}

function leadItems({ session, texts, on }: PaneContext, { mark, events }: Recording): Item[] {
  const { start, place, data } = session;
  if (place !== start || mark?.leads?.[0] === undefined) return [];
  const content = mark.leads.map((lead, index) => {
    const { kind, at, event, position = -1, path } = lead;
    const name = data.location?.leads?.find((each) => isSameLine(each, at))?.function ?? texts.line(at.line);
    const { returned = null } = events[event ?? -1]?.lines[position] ?? {};
    const object = kind === 'result' ? formatValue(returned, valueLengthMax / 2) : formatPath(path ?? []);
    const target = event === undefined ? { ...start, at, isEarlier: true } : session.placeOf(event, lead);
    return markup`<div><button class="link" ${on(`lead ${index}`, () => session.jump(target))}>${name}</button> ${texts.leads[kind]} ${object}</div>`;
  });
  return [{ label: 'lead', content }];
}

function inputItems(context: PaneContext, { input }: RecordedEvent): Item[] {
  if (!('peer' in input) && input.kind !== 'client') return [];
  const {
    session: { links, row },
  } = context;
  const [sender, request] = [links.senders.get(row.upTo), links.requests.get(row.upTo)];
  const content = [
    message(context, input),
    eventLink(context, 'toSender', sender?.event, sender?.output),
    eventLink(context, 'toRequest', request?.event, request?.output),
  ];
  return [{ label: 'input', content }];
}

function outputItem(context: PaneContext, output: Output): Item {
  const { kind: label, at, position } = output;
  const receiver = eventLink(context, 'toReceiver', context.session.links.receivers.get(output));
  return { label, at, position, content: [message(context, output), receiver] };
}

function message({ texts }: PaneContext, each: RecordedEvent['input'] | Output): Markup {
  const [subject, content] = [
    markup`<b>${subjectOf(each, texts)}</b>`,
    formatContent(each, contentLengthMax),
  ];
  if (content.length <= shortLengthMax) return markup`${subject} ${content}`;
  return markup`<details><summary>${subject} ${content.slice(0, shortLengthMax / 2)}…</summary>${content}</details>`;
}

function eventLink(
  { session, texts, on }: PaneContext,
  name: 'toSender' | 'toRequest' | 'toReceiver',
  event: number | undefined,
  cause?: Caused,
): Markup {
  if (event === undefined) return nothing;
  return markup` <button class="link" ${on(`${name} ${event}`, () => session.jump(session.placeOf(event, cause)))}>${texts[name]}</button>`;
}

function writeItems(
  { session, texts }: PaneContext,
  recording: Recording,
  { node, writes }: RecordedEvent,
): Item[] {
  const { upTo } = session.row;
  const before = fieldsAfter(
    writesUntil(recording, node, { event: upTo }).filter(({ event }) => event !== upTo),
  );
  const initial = Object.entries(before).map(([name, value]) => ({ path: [name], value }));
  return writes.map(({ path, value, at, position }, index) => {
    const past = index < oldValuesMax ? [...initial, ...writes.slice(0, index)] : [];
    const fields = fieldsAfter(past.filter((write) => write.path[0] === path[0]));
    const old = valueAt(fields, path);
    const removed = isList(valueAt(fields, path.slice(0, -1))) ? texts.removedFrom : texts.removed;
    const content = [
      markup`<b>${formatPath(path)}</b> `,
      old === undefined ? nothing : markup`<del>${formatValue(old, valueLengthMax)}</del> → `,
      value === undefined ? removed : formatValue(value, shortLengthMax),
    ];
    return { label: 'write', at, position, content };
  });
}

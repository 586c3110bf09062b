/** Renders the parts of a view that never change: its controls, and the frames of the panes that it has evidence for. */
import { joined, markup, nothing, type Content, type Markup } from '../../../../support/escape.ts';
import { controlsOf } from './controls.ts';
import type { Session } from './session.ts';
import type { ViewerTexts } from './texts.ts';

export type PaneName = keyof ViewerTexts['panes'];

export function frameOf(session: Session, texts: ViewerTexts): Markup {
  const buttons = controlsOf(session).map((control) => {
    const [label = '', title = ''] = texts.controls[control];
    return markup`<button data-do="${control}" title="${title}">${label}</button>`;
  });
  return joined([
    markup`<div class="controls"><div class="row buttons">${buttons}</div><p class="sentence" aria-live="polite"></p></div>`,
    markup`<div class="panes">${panesOf(session, texts)}</div>`,
  ]);
}

function panesOf({ data: { recording, captions, location } }: Session, texts: ViewerTexts): Markup[] {
  const pane = (name: PaneName, tools: Content = nothing, title = texts.panes[name]): Markup =>
    markup`<div class="pane ${name}"><div class="bar"><b>${title}</b>${tools}</div><div data-pane="${name}" role="${name === 'events' ? 'listbox' : 'group'}" aria-label="${title}" tabindex="0"></div></div>`;
  const checkbox = (name: 'routine' | 'wholeFile'): Markup =>
    markup`<label><input type="checkbox" name="${name}"> ${texts[name]}</label>`;
  if (recording !== undefined) {
    const legend = markup`<span class="key-ran">${texts.ran}</span><span>${recording.lines === 'ordered' ? texts.notRun : texts.notSeen}</span>`;
    return [
      pane('events', checkbox('routine')),
      markup`<div class="middle">${pane('code', [legend, checkbox('wholeFile')])}${pane('details')}</div>`,
      pane('nodes', markup`<span>${texts.follow}</span>`),
    ];
  }
  const hasSource = [location, ...captions.map(({ quote }) => quote)].some(
    (each) => each?.excerpt[0] !== undefined,
  );
  const hasDiagram = captions.some(({ diagram }) => diagram !== undefined);
  const middle = [
    ...(hasSource || hasDiagram ? [pane('code', nothing, hasSource ? texts.panes.code : texts.diagram)] : []),
    ...(captions.some(({ printed = [] }) => printed.length > 0) ? [pane('details')] : []),
  ];
  return [
    pane('events'),
    middle.length === 0 ? nothing : markup`<div class="middle">${middle}</div>`,
    captions.some(({ nodes }) => nodes !== undefined) ? pane('nodes') : nothing,
  ];
}

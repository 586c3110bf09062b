/** The commands of a view, which have a button and a key each. */
import { closestTo } from '../../../../support/page/elements.ts';
import type { EventRow } from './rows.ts';
import type { ReaderPlace, Session } from './session.ts';
import type { ViewerTexts } from './texts.ts';

export type Control = keyof ViewerTexts['controls'];

export function controlsOf({ data: { recording, location } }: Session): Control[] {
  // The tutorial's page, which has the editor, shows the view in a frame of this kind.
  const hasEditor = document.URL === 'about:srcdoc' && (recording ?? location) !== undefined;
  return [
    ...(['previous', 'next'] as const),
    ...(recording?.lines === 'ordered' ? (['previousLine', 'nextLine'] as const) : []),
    ...(recording === undefined
      ? (['start'] as const)
      : (['previousKey', 'nextKey', 'start', 'return'] as const)),
    ...(hasEditor ? (['edit'] as const) : []),
  ];
}

/** Returns undefined if the control can do nothing at the current place. */
export function actionOf(session: Session, control: Control, hasShift = false): (() => void) | undefined {
  const goTo = (place: ReaderPlace | undefined): (() => void) | undefined =>
    place && (() => session.go(place));
  const isKey = ({ rank }: EventRow): boolean => rank === 'key';
  const by = control.startsWith('next') ? 1 : -1;
  switch (control) {
    case 'previous':
    case 'next':
      return goTo(session.nextEvent(by, hasShift ? isKey : undefined));
    case 'previousKey':
    case 'nextKey':
      return goTo(session.nextEvent(by, isKey));
    case 'previousLine':
    case 'nextLine':
      return goTo(session.nextLine(by, hasShift));
    case 'start':
      return () => session.jump(session.start);
    case 'return':
      return session.canReturn ? () => session.return() : undefined;
    case 'edit': {
      const at = session.line ?? session.row.event?.lines[0];
      return at && (() => parent.postMessage({ raftLab: 'edit', line: at.line }, '*'));
    }
  }
}

const keys: Readonly<Partial<Record<string, Control>>> = {
  arrowleft: 'previous',
  arrowright: 'next',
  arrowup: 'previousLine',
  arrowdown: 'nextLine',
  backspace: 'return',
  f: 'start',
  e: 'edit',
};

export function controlOfKey(event: KeyboardEvent): Control | undefined {
  const { key, ctrlKey, altKey, metaKey } = event;
  const control = ctrlKey || altKey || metaKey ? undefined : keys[key.toLowerCase()];
  if (closestTo(event, '.viewer:not(:has([data-do=nextLine])) [role=listbox]') === null) return control;
  // Without lines to step through, up and down move in the list.
  return control === 'previousLine' ? 'previous' : control === 'nextLine' ? 'next' : control;
}

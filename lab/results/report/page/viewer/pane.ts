/** What the functions that render a pane share. */
import type { FieldPath } from '../../../../formats/recording/recording.ts';
import { markup, type Content, type Markup } from '../../../../support/escape.ts';
import type { Language } from '../../../../explain/story/text.ts';
import type { Session } from './session.ts';
import type { ViewerTexts } from './texts.ts';

export interface PaneContext {
  readonly session: Session;
  /** Unique in the page. */
  readonly id: string;
  readonly language: Language;
  readonly texts: ViewerTexts;
  /** Returns the attribute that makes a click run the action. The element with this key keeps the focus. */
  readonly on: (key: string, action: () => void) => Markup;
}

/** Joins the names of the CSS classes that apply. */
export function classes(all: Readonly<Record<string, boolean>>): string {
  return Object.keys(all)
    .filter((name) => all[name])
    .join(' ');
}

/** Renders a value that leads to its last write, if writes are recorded. */
export function valueLink(
  { session, on }: PaneContext,
  node: string,
  path: FieldPath,
  content: Content,
): Markup {
  if (session.data.recording === undefined) return markup`<span class="value">${content}</span>`;
  const follow = (): void => session.jump(session.writerOf(node, path) ?? session.place);
  return markup`<button class="value" ${on(JSON.stringify([node, ...path]), follow)}>${content}</button>`;
}

/** Splits a list into runs of items that are all shown, or all folded. */
export function runsOf<Item>(
  items: readonly Item[],
  isShown: (item: Item) => boolean,
): { isShown: boolean; items: Item[] }[] {
  const runs: { isShown: boolean; items: Item[] }[] = [];
  for (const item of items) {
    const [last, shown] = [runs.at(-1), isShown(item)];
    if (last?.isShown === shown) last.items.push(item);
    else runs.push({ isShown: shown, items: [item] });
  }
  return runs;
}

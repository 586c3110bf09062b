/** What the parts of the page are rendered from. */
import type { nothing, TemplateResult } from 'lit-html';
import type { CaseResult } from '../../../../conformance/fixture/case-result.ts';
import type { NodeId } from '../../../../formats/history/history.ts';
import type { Language } from '../../../../explain/story/text.ts';
import type { PlaygroundAction } from '../actions.ts';
import type { Player } from './player.ts';
import type { Translate } from './texts.ts';

export interface PageState {
  readonly player: Player;
  chosen: NodeId | null;
  language: Language;
  isBusy: boolean;
  notice: 'copied' | 'badLink' | undefined;
  testResult: CaseResult | undefined;
}

export interface Handlers {
  readonly act: (...acts: PlaygroundAction[]) => void;
  readonly choose: (node: NodeId) => void;
  readonly close: (line?: number) => void;
  readonly scenario: (name: string) => void;
  readonly language: (language: Language) => void;
  readonly seek: (atNs: number) => void;
  readonly play: () => void;
  readonly back: () => void;
  readonly forward: () => void;
  readonly advance: () => void;
  readonly speed: (factor: number) => void;
  readonly restart: () => void;
  readonly press: (event: Event) => void;
  readonly runTest: (testCase: string, mutant: string) => void;
  readonly link: () => void;
}

export interface ViewContext extends Readonly<PageState> {
  readonly handlers: Handlers;
  readonly translate: Translate;
}

export type Rendered = TemplateResult | typeof nothing;

/** An event whose listener is on an element of the given type. */
export type EventOn<Target extends Element> = Event & { readonly currentTarget: Target };

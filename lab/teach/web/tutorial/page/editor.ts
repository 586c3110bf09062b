/** The code editor. */
import {
  acceptCompletion,
  autocompletion,
  closeBrackets,
  closeBracketsKeymap,
  completeAnyWord,
  moveCompletionSelection,
  selectedCompletion,
} from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap, indentWithTab } from '@codemirror/commands';
import { javascript } from '@codemirror/lang-javascript';
import { python } from '@codemirror/lang-python';
import {
  bracketMatching,
  HighlightStyle,
  indentOnInput,
  indentUnit,
  syntaxHighlighting,
} from '@codemirror/language';
import { forEachDiagnostic, lintGutter, lintKeymap, setDiagnostics, type Diagnostic } from '@codemirror/lint';
import { highlightSelectionMatches, searchKeymap } from '@codemirror/search';
import { Annotation, EditorState, StateEffect, StateField, type Extension } from '@codemirror/state';
import { Decoration, EditorView, highlightActiveLineGutter, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { languages, type ProgrammingLanguage } from '../../runtime/languages.ts';
import { pasteLines } from '../paste-lines.ts';
import type { PageFailure } from '../protocol.ts';
import { typeCompletion, typeDiagnostics, typeHover } from './type-support.ts';
import { TypeClient } from './type-client.ts';

/** The pause in typing after which the types are checked. Loading their service waits longer, so that the first check goes first. */
const typePauseMs = { ready: 500, unloaded: 1_500 };
/** Ends where the first edit goes: in `tick`, after its docstring. */
const firstEdit = /^[ \t]*(?:tick\(\).*?\{|def tick\(.*(?:\s*""".*""")?)/m;

const modes: Readonly<Record<ProgrammingLanguage, Extension>> = {
  typescript: [javascript({ typescript: true }), indentUnit.of('  ')],
  python: [python(), indentUnit.of('    ')],
};

const colours = HighlightStyle.define([
  { tag: tags.keyword, color: 'var(--error)' },
  { tag: tags.comment, color: 'var(--soft)' },
  { tag: tags.string, color: 'var(--pass)' },
  { tag: [tags.number, tags.bool, tags.null, tags.typeName, tags.className], color: 'var(--undecided)' },
  { tag: [tags.function(tags.propertyName), tags.function(tags.variableName)], color: 'var(--accent)' },
  { tag: tags.definition(tags.propertyName), color: 'var(--accent)' },
]);

/** Marks a change that the student did not type. */
const external = Annotation.define<true>();

/** The effect that marks a line. Its value is the start of the line. */
const markLine = StateEffect.define<number | undefined>();
const markedLine = StateField.define({
  create: () => Decoration.none,
  update(marks, { effects, changes }) {
    const effect = effects.find((each): each is StateEffect<number | undefined> => each.is(markLine));
    if (effect === undefined) return marks.map(changes);
    const line = Decoration.line({ class: 'marked-line' });
    return effect.value === undefined ? Decoration.none : Decoration.set(line.range(effect.value));
  },
  provide: (field) => EditorView.decorations.from(field),
});

/** Indents the continuation of a wrapped line more deeply than its start. */
const hangingIndent = EditorView.decorations.compute(['doc'], ({ doc }) => {
  const marks = Array.from({ length: doc.lines }, (_, at) => {
    const { from, text } = doc.line(at + 1);
    const style = `--indent:${Math.max(0, text.search(/[^ ]/)) + 4}ch`;
    return Decoration.line({ attributes: { style } }).range(from);
  });
  return Decoration.set(marks);
});

/** Until the editor has the focus, only it scrolls, and not the page of a narrow window. */
const scrollWithin = EditorView.scrollHandler.of((view, { head }, { y }) => {
  if (view.hasFocus || y !== 'center') return false;
  const { top } = view.viewportLineBlocks.find(({ to }) => to >= head) ?? { top: 0 };
  view.scrollDOM.scrollTop = top - view.scrollDOM.clientHeight / 2;
  return true;
});

const pasting = EditorView.domEventHandlers({
  paste({ clipboardData }, view) {
    const change = pasteLines(view.state, clipboardData?.getData('text/plain') ?? '');
    if (change !== undefined) view.dispatch(change);
    return change !== undefined;
  },
});

/** Takes the selected suggestion, or else the first. */
function acceptSuggestion(view: EditorView): boolean {
  if (selectedCompletion(view.state) === null) moveCompletionSelection(true)(view);
  return acceptCompletion(view);
}

export class Editor {
  readonly #view = new EditorView();
  readonly #onEdit: (source: string) => void;
  readonly #types: TypeClient;
  #typeTimer: ReturnType<typeof setTimeout> | undefined;

  /** @param typeWorker the URL of the worker with TypeScript's language service */
  constructor(typeWorker: string, onEdit: (source: string) => void) {
    this.#types = new TypeClient(typeWorker);
    this.#onEdit = onEdit;
  }

  get element(): HTMLElement {
    return this.#view.dom;
  }

  /** Starts with an empty undo history, at the place of the tutorial's first edit. */
  open(language: ProgrammingLanguage, source: string): void {
    const hasTypes = language === 'typescript';
    const extensions = [
      hasTypes ? typeHover(this.#types) : [],
      modes[language],
      [lineNumbers(), lintGutter(), highlightActiveLineGutter(), markedLine, EditorView.lineWrapping],
      [history(), indentOnInput(), bracketMatching(), closeBrackets(), highlightSelectionMatches()],
      [syntaxHighlighting(colours), hangingIndent, scrollWithin, pasting],
      // Without a selected suggestion, Enter still starts a new line.
      autocompletion({
        override: [hasTypes ? typeCompletion(this.#types) : completeAnyWord],
        selectOnOpen: false,
        icons: false,
      }),
      keymap.of([
        // The page handles this key.
        { key: 'Mod-Enter', run: () => true },
        { key: 'Tab', run: acceptSuggestion },
        ...[
          closeBracketsKeymap,
          defaultKeymap,
          searchKeymap,
          historyKeymap,
          lintKeymap,
          indentWithTab,
        ].flat(),
      ]),
      EditorView.contentAttributes.of({
        'aria-label': languages[language].file,
        'aria-describedby': 'editor-keys',
        tabindex: '0',
      }),
      EditorView.updateListener.of(({ transactions, state, docChanged }) => {
        if (docChanged && hasTypes) this.#checkTypesSoon();
        if (transactions.some((each) => each.docChanged && each.annotation(external) === undefined))
          this.#onEdit(state.doc.toString());
      }),
    ];
    this.#view.setState(EditorState.create({ doc: source, extensions }));
    const found = firstEdit.exec(this.#view.state.doc.toString());
    const anchor = found === null ? 0 : found.index + found[0].length;
    this.#view.dispatch({
      selection: { anchor },
      effects: EditorView.scrollIntoView(anchor, { y: 'center' }),
    });
    clearTimeout(this.#typeTimer);
    if (hasTypes) this.#checkTypesSoon();
  }

  /** Replaces the text in a way that can be undone. */
  replace(source: string): void {
    const { doc, selection } = this.#view.state;
    this.#view.dispatch({
      changes: { from: 0, to: doc.length, insert: source },
      annotations: external.of(true),
    });
    this.#view.dispatch({
      selection: { anchor: Math.min(selection.main.head, this.#view.state.doc.length) },
    });
    this.mark(undefined);
  }

  mark(at: PageFailure['line']): void {
    const line = at && this.#line(at.number);
    const from = line && line.from + Math.max(0, line.text.search(/\S/));
    const diagnostics =
      at && line ? [{ from: from ?? 0, to: line.to, severity: 'error', message: at.action } as const] : [];
    this.#show('error', diagnostics);
    this.#view.dispatch({ effects: markLine.of(line?.from) });
  }

  scrollTo(number: number): void {
    this.#view.dispatch({ effects: EditorView.scrollIntoView(this.#line(number).from, { y: 'center' }) });
  }

  /** Moves the cursor to the end of the line. */
  goTo(number: number): void {
    this.#view.dispatch({ selection: { anchor: this.#line(number).to } });
    this.scrollTo(number);
    this.focus();
  }

  focus(): void {
    this.#view.focus();
  }

  #checkTypesSoon(): void {
    const { doc } = this.#view.state;
    const check = async (): Promise<void> => {
      const diagnostics = await typeDiagnostics(this.#types, doc.toString());
      if (this.#view.state.doc === doc) this.#show('warning', diagnostics);
    };
    clearTimeout(this.#typeTimer);
    this.#typeTimer = setTimeout(() => void check(), typePauseMs[this.#types.isReady ? 'ready' : 'unloaded']);
  }

  /** Replaces the diagnostics of one severity. A failure is an error, and a problem with the types is a warning. */
  #show(severity: Diagnostic['severity'], diagnostics: readonly Diagnostic[]): void {
    const { state } = this.#view;
    const all = [...diagnostics];
    forEachDiagnostic(state, (other, from, to) => {
      if (other.severity !== severity) all.push({ ...other, from, to });
    });
    this.#view.dispatch(setDiagnostics(state, all));
  }

  #line(number: number) {
    const { doc } = this.#view.state;
    return doc.line(Math.max(1, Math.min(number, doc.lines)));
  }
}

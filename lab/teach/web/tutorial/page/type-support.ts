/** Shows the results of TypeScript's language service in the editor. No check depends on them. */
import {
  insertCompletionText,
  pickedCompletion,
  type Completion,
  type CompletionSource,
} from '@codemirror/autocomplete';
import type { Diagnostic } from '@codemirror/lint';
import type { Extension } from '@codemirror/state';
import { hoverTooltip, type EditorView } from '@codemirror/view';
import { html, render } from 'lit-html';
import type { Description, TextEdit } from '../type-protocol.ts';
import type { TypeClient } from './type-client.ts';

/** Type errors are shown as warnings, because the code runs in spite of them. */
export async function typeDiagnostics(types: TypeClient, source: string): Promise<Diagnostic[]> {
  return ((await types.ask('problems', source)) ?? []).map(({ fixes, ...problem }) => ({
    ...problem,
    severity: 'warning',
    source: 'TypeScript',
    actions: fixes.map(({ name, edits }) => ({ name, apply: (view) => applyEdits(view, source, edits) })),
  }));
}

export function typeCompletion(types: TypeClient): CompletionSource {
  return async (context) => {
    if (!context.explicit && context.matchBefore(/[\w$#.'"]/) === null) return null;
    const source = context.state.doc.toString();
    const found = await types.ask('suggest', source, context.pos);
    if (found === undefined) return null;
    const detailsOf = ({ label }: Completion) => types.ask('details', source, context.pos, label);
    const info = async (completion: Completion): Promise<HTMLElement | null> => {
      const details = await detailsOf(completion);
      return details === undefined ? null : descriptionView(details);
    };
    const apply = (view: EditorView, completion: Completion, from: number, to: number): void => {
      view.dispatch(insertCompletionText(view.state, completion.label, from, to), {
        annotations: pickedCompletion.of(completion),
      });
      void detailsOf(completion).then((details) => applyEdits(view, source, details?.edits ?? []));
    };
    const options = found.names.map(({ name, rank, needsImport }) => ({
      label: name,
      boost: -rank,
      info,
      ...(needsImport && { apply, detail: 'plumbing' }),
    }));
    return { from: found.from, options, validFor: /^[\w$#]*$/ };
  };
}

export function typeHover(types: TypeClient): Extension {
  return hoverTooltip(
    async ({ state }, at) => {
      const found = await types.ask('hover', state.doc.toString(), at);
      if (found === undefined) return null;
      return { pos: found.from, end: found.to, create: () => ({ dom: descriptionView(found) }) };
    },
    { hideOnChange: true },
  );
}

/** Does nothing if the text before the end of the edits is no longer that of `source`. */
function applyEdits(view: EditorView, source: string, changes: readonly TextEdit[]): void {
  const end = Math.max(0, ...changes.map(({ to }) => to));
  if (view.state.sliceDoc(0, end) === source.slice(0, end)) view.dispatch({ changes });
}

function descriptionView({ signature, documentation }: Description): HTMLElement {
  const element = Object.assign(document.createElement('div'), { className: 'description', lang: 'en' });
  render(html`<code>${signature}</code>${documentation}`, element);
  return element;
}

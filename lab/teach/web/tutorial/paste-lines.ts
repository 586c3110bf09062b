import type { EditorState, TransactionSpec } from '@codemirror/state';

/**
 * Pastes indented code as whole lines, which keep their indentation wherever the cursor is. Otherwise the editor's own
 * indentation would be added to the first line only, which is an error in Python. Returns undefined for other text.
 */
export function pasteLines({ doc, selection }: EditorState, pasted: string): TransactionSpec | undefined {
  const text = pasted.replaceAll(/\r\n?/g, '\n');
  const { from, to } = selection.main;
  const line = doc.lineAt(from);
  const followsCode = doc.sliceString(line.from, from).trim() !== '';
  if (!/^ {2,}\S/.test(text) || (followsCode && !text.includes('\n'))) return undefined;
  const last = doc.lineAt(to);
  const lines = (followsCode ? '\n' : '') + text.replace(/\n$/, '');
  // The code after the cursor keeps its indentation too.
  const indent = /^ */.exec(doc.sliceString(last.from, to))?.[0] ?? '';
  const endsLine = to === last.to && (to > last.from || from === to);
  const start = followsCode ? from : line.from;
  return {
    changes: { from: start, to, insert: endsLine ? lines : `${lines}\n${indent}` },
    selection: { anchor: start + lines.length },
    userEvent: 'input.paste',
    scrollIntoView: true,
  };
}

/** TypeScript's language service for raft.ts, with the plumbing and the settings of the starter. */
import ts from 'typescript';
import { compilerOptions, typeFiles } from '../type-assets.ts';
import type { Description, TextEdit, TypeProblem, TypeQueries } from '../type-protocol.ts';

const file = '/raft.ts';
const plumbingIndex = '/plumbing/index.ts';
const problemsMax = 50;
/** The other fixes would hide a bug, for example by declaring a misspelled field. */
const offeredFixes = new Set(['import', 'spelling', 'forgottenThisPropertyAccess']);

const { options } = ts.convertCompilerOptionsFromJson({ ...compilerOptions, types: [] }, '/');
const format = { ...ts.getDefaultFormatCodeSettings('\n'), indentSize: 2 };
const preferences: ts.UserPreferences = {
  includeCompletionsForModuleExports: true,
  allowIncompleteCompletions: true,
  autoImportFileExcludePatterns: Object.keys(typeFiles).filter(
    (path) => path.startsWith('/plumbing/') && path !== plumbingIndex,
  ),
};

let current = { source: '', version: 0 };
const readFile = (path: string): string | undefined => (path === file ? current.source : typeFiles[path]);
const service = ts.createLanguageService({
  getCompilationSettings: () => options,
  getScriptFileNames: () => [file, plumbingIndex, '/globals.d.ts'],
  getScriptVersion: (path) => String(path === file ? current.version : 0),
  getScriptSnapshot(path) {
    const text = readFile(path);
    return text === undefined ? undefined : ts.ScriptSnapshot.fromString(text);
  },
  getCurrentDirectory: () => '/',
  getDefaultLibFileName: () => `/lib.${compilerOptions.target}.d.ts`,
  fileExists: (path) => readFile(path) !== undefined,
  readFile,
});

export const typeService: TypeQueries = {
  problems(source) {
    use(source);
    // The types of a file with a syntax error would be wrong all over it.
    const [syntax] = service.getSyntacticDiagnostics(file);
    return (syntax ? [syntax] : service.getSemanticDiagnostics(file)).slice(0, problemsMax).map(problemOf);
  },

  suggest(source, at) {
    use(source);
    const found = service.getCompletionsAtPosition(file, at, preferences);
    if (found === undefined) return undefined;
    const ranks = [...new Set(found.entries.map(({ sortText }) => sortText))].sort();
    return {
      from: (found.optionalReplacementSpan ?? found.entries[0]?.replacementSpan)?.start ?? at,
      names: found.entries.map(({ name, sortText, data }) => ({
        name,
        rank: ranks.indexOf(sortText),
        needsImport: data !== undefined,
      })),
    };
  },

  details(source, at, name) {
    use(source);
    const entry = service
      .getCompletionsAtPosition(file, at, preferences)
      ?.entries.find((each) => each.name === name);
    const found = service.getCompletionEntryDetails(
      file,
      at,
      name,
      format,
      entry?.source,
      preferences,
      entry?.data,
    );
    return found && { ...descriptionOf(found), edits: found.codeActions?.flatMap(editsOf) ?? [] };
  },

  hover(source, at) {
    use(source);
    const found = service.getQuickInfoAtPosition(file, at);
    return (
      found && { ...descriptionOf(found), from: found.textSpan.start, to: ts.textSpanEnd(found.textSpan) }
    );
  },
};

function use(source: string): void {
  if (source !== current.source) current = { source, version: current.version + 1 };
}

function problemOf({ start = 0, length = 0, messageText, code }: ts.Diagnostic): TypeProblem {
  const fixes = service
    .getCodeFixesAtPosition(file, start, start + length, [code], format, preferences)
    .filter(({ fixName }) => offeredFixes.has(fixName))
    .map((fix) => ({ name: fix.description, edits: editsOf(fix) }));
  return {
    from: start,
    to: start + length,
    message: ts.flattenDiagnosticMessageText(messageText, '\n'),
    fixes,
  };
}

function editsOf({ changes }: ts.CodeAction): TextEdit[] {
  return changes
    .flatMap(({ fileName, textChanges }) => (fileName === file ? textChanges : []))
    .map(({ span, newText }) => ({ from: span.start, to: ts.textSpanEnd(span), insert: newText }));
}

function descriptionOf({
  displayParts,
  documentation,
}: ts.QuickInfo | ts.CompletionEntryDetails): Description {
  return {
    signature: ts.displayPartsToString(displayParts),
    documentation: ts.displayPartsToString(documentation),
  };
}

/** The messages between the editor and the worker with TypeScript's language service. Positions are offsets in the text. */

interface Span {
  readonly from: number;
  readonly to: number;
}

export interface TextEdit extends Span {
  readonly insert: string;
}

export interface TypeProblem extends Span {
  readonly message: string;
  readonly fixes: readonly { readonly name: string; readonly edits: readonly TextEdit[] }[];
}

export interface Description {
  readonly signature: string;
  readonly documentation: string;
}

export interface Suggestions {
  readonly from: number;
  /** The lower its rank, the closer is a name's declaration. */
  readonly names: readonly { readonly name: string; readonly rank: number; readonly needsImport: boolean }[];
}

export interface TypeQueries {
  problems(source: string): TypeProblem[];
  suggest(source: string, at: number): Suggestions | undefined;
  /** Describes a suggestion. The edits import it. */
  details(
    source: string,
    at: number,
    name: string,
  ): (Description & { readonly edits: TextEdit[] }) | undefined;
  hover(source: string, at: number): (Description & Span) | undefined;
}

/** The worker responds to each request, in order. */
export interface TypeRequest<Query extends keyof TypeQueries = keyof TypeQueries> {
  readonly query: Query;
  readonly given: Parameters<TypeQueries[Query]>;
}

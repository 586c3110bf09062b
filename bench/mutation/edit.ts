/** One mechanical change of a source file. bench/mutation/README.md defines the operators. */
export interface Edit {
  /** Relative to the repository. */
  readonly file: string;
  /** The name of the enclosing function. */
  readonly scope: string;
  readonly operator:
    | 'flip-comparison'
    | 'drop-one'
    | 'delete-statement'
    | 'drop-guard'
    | 'drop-conjunct'
    | 'wrong-value';
  /** Offsets in UTF-16 code units. */
  readonly start: number;
  readonly end: number;
  readonly replacement: string;
}

export function applyEdit(source: string, { start, end, replacement }: Edit): string {
  return source.slice(0, start) + replacement + source.slice(end);
}

/** Reads from the source code which function checks which Raft rule. */
import { globSync, readFileSync } from 'node:fs';
import { raftRuleNames, type RaftRuleName } from '../../rules/rules.ts';

const lab = new URL('../../../', import.meta.url);

/** Returns the source files, without tests, that match a pattern relative to `lab/`. */
export function sourcesOf(pattern: string): readonly { readonly file: string; readonly text: string }[] {
  return globSync(pattern, { cwd: lab })
    .filter((file) => !/\.test\.ts$|\/testdata\/|node_modules|^dist\//.test(file))
    .map((file) => ({ file, text: readFileSync(new URL(file, lab), 'utf8') }));
}

/**
 * Lists which top-level declarations in `rules/` mention which Raft rules, with one pair per declaration and
 * rule.
 */
export function deciders(): readonly { readonly name: string; readonly rule: RaftRuleName }[] {
  return sourcesOf('check/invariants/rules/*.ts').flatMap(({ text }) =>
    text.split(/^(?:export )?(?:function|const|class) /m).flatMap((source) => {
      const name = source.slice(0, source.search(/\W/));
      return raftRuleNames.filter((rule) => source.includes(`'${rule}'`)).map((rule) => ({ name, rule }));
    }),
  );
}

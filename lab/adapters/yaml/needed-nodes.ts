/** Finds out whether a YAML adapter still works after n1 is removed. It treats no other node specially. */
import type { NodeId } from '../../formats/history/history.ts';
import { textsIn } from './check-store.ts';
import type { Store } from './schema.ts';

/** Returns the default of `members.needs`. */
export function neededNodes(store: Store): Readonly<Record<NodeId, string>> {
  const reason = whyNeedsFirst(store);
  return reason === undefined ? {} : { n1: `${reason}; if that does no harm, set members.needs to {}` };
}

function whyNeedsFirst(store: Store): string | undefined {
  const { command, arguments: words, env, files, vars = {} } = store;
  if ((command ?? words) === undefined)
    return 'without the field command or arguments, the lab cannot see whether the other nodes name it';
  for (const [name, variable] of Object.entries(vars))
    if (Array.isArray(variable) || (typeof variable === 'object' && variable.earlier !== undefined))
      return `vars.${name} gives it a value of its own`;
  // To a node of the initial cluster, {leader} means n1 at every start.
  for (const [path, text] of textsIn({ command, arguments: words, env, files, vars }, []))
    if (namesOnlyFirst(text) || (text.includes('{leader.') && path.at(-1) !== 'added'))
      return `${path.join('.')} names it`;
  // Only the first start uses `bootstrap` and `setup`, and a later node's `join` names the leader instead.
  const { joinRequest, joinCommand, afterStart, members, transfer, snapshot, maintain, digest } = store;
  const { client, headers, read, write, cas, status } = store;
  const changes = { joinRequest, joinCommand, afterStart, members, transfer, snapshot, maintain, digest };
  for (const [path, text] of textsIn({ ...changes, client, headers, read, write, cas, status }, []))
    if (namesOnlyFirst(text)) return `${path.join('.')} names it`;
  return undefined;
}

/** A text with further nodes lists the peers, of which any may be gone. */
function namesOnlyFirst(text: string): boolean {
  return [...new Set(text.match(/\bn[1-9]\d*\b/g))].join() === 'n1';
}

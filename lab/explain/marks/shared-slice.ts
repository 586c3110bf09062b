/** Recognizes a request whose entries are a slice of the log, and were overwritten before `Call` encoded them. */
import type { RaftRuleName } from '../../check/rules/rules.ts';
import type { NodeStep, SourceLine, Stall } from '../../formats/recording/program-run.ts';
import { actionAt, type SourceAction } from './action.ts';
import type { RuleViolation } from './identify-failure.ts';
import { codeAt, functionAt, type Sources } from './source-lines.ts';
import { changesOf } from './state-changes.ts';

const rules: readonly RaftRuleName[] = ['entries-keep-term', 'log-matching'];
const sent =
  'sent entries that had changed during the stall, because the request shares a slice with the log. Copy them while holding the lock';

/** Returns the send, and the line that took the slice if that can be told. Empty for any other violation. */
export function sharedSlice(
  { node, atNs, rule }: RuleViolation,
  steps: readonly NodeStep[],
  stalls: readonly Stall[],
  sources: Sources,
): SourceAction[] {
  const appends = steps
    .flatMap((step) => (step.atNs === atNs && rules.includes(rule) ? step.sent : []))
    .filter(({ call }) => call.type === 'AppendEntries' && call.entries.length > 0);
  for (const { stack } of appends) {
    const own = stalls.filter(
      (stall) => stall.node === node && stall.atNs <= atNs && stall.stack?.goroutine === stack?.goroutine,
    );
    const overwrites = changesOf('log', steps).filter(({ step }) => step.atNs >= atNs - stallsNsMax);
    const stall = own.findLast((each) =>
      overwrites.some(({ step }) => step.atNs >= each.atNs && step.atNs <= each.atNs + each.durationNs),
    );
    // A goroutine that takes the lock after its stall has read the new entries itself.
    if (stall === undefined || stall.kind === 'lock') continue;
    const at = sliceLine([...(stack?.frames ?? []), stack?.createdAt ?? []].flat(), sources);
    if (at === undefined && stall.kind !== 'call') continue;
    const did = 'put a slice of its log into a request without copying it';
    return [
      ...actionAt(stack, atNs, sent),
      ...(at ? [{ atNs: stall.atNs - 1, at, did, isOrigin: true }] : []),
    ];
  }
  return [];
}

/** The stalls between building a request and sending it add up to less than this. */
const stallsNsMax = 3e9;
const takesSlice = /(?:\b(?:entr|ents|logs)\w* *(?::=|=|:)|^return) *\w+\.[\w.]*(?:log|entr)[\w.]*\[.*:.*\]/i;

/** Looks in the functions on the sender's stack, and in those that they call. */
function sliceLine(frames: readonly SourceLine[], sources: Sources): SourceLine | undefined {
  const senders = frames.flatMap((frame) => functionAt(sources, frame) ?? []);
  const copies = (code: readonly string[]): boolean => code.some((text) => /\bcopy\(|\.\.\.\)/.test(text));
  return [...sources]
    .flatMap(([file, lines]) => lines.map((_, at) => ({ file, line: at + 1 })))
    .find((at) => {
      const owner = takesSlice.test(codeAt(sources, at)) ? functionAt(sources, at) : undefined;
      if (owner === undefined || copies(owner.code)) return false;
      return senders.some(
        ({ name, code }) =>
          name === owner.name || (!copies(code) && code.some((text) => text.includes(`.${owner.name}(`))),
      );
    });
}

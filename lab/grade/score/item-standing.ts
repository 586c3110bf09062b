import { failureLines } from '../../doctor/doctor.ts';
import { jobKey, type CheckResult, type Evidence, type Finding, type Job, type Tried } from '../work/job.ts';
import type { Item, PlanItem, RulesItem } from '../rubric/rubric.ts';

/** The evidence of one run or examination about an item. */
export interface Shown extends Evidence {
  readonly seed?: number;
  /** The wrong behaviour of the node in the first question that it failed. */
  readonly seen?: string | undefined;
}

/**
 * How an item stands: `earned`; `lost`, with its evidence; `unsupported`, since the node does not list a
 * feature; `not-graded` through the lab's fault; or `pending`, with the job that comes next.
 */
export type ItemStanding =
  | { readonly state: 'earned'; readonly shown: readonly Shown[] }
  | { readonly state: 'lost'; readonly why: string; readonly shown: readonly Shown[] }
  | { readonly state: 'unsupported'; readonly why: string }
  | { readonly state: 'not-graded'; readonly why: string }
  | { readonly state: 'pending'; readonly next: Job | undefined };

type Progress = ReadonlyMap<string, Pick<Tried, 'outcome' | 'settled' | 'attempts'>>;

export function itemStanding(part: string, item: Item, progress: Progress): ItemStanding {
  const contract = progress.get('contract');
  if (contract?.settled !== true || contract.outcome.verdict !== 'examined')
    return { state: 'pending', next: { kind: 'contract' } };
  const { checks, features } = contract.outcome;
  if (item.kind === 'contract')
    return contractStanding(checks.filter(({ section }) => item.sections.includes(section)));
  // Nodes that cannot be asked run the item's plan, if it has one.
  const tried = item.kind === 'rules' && !features.includes('rpc') ? item.otherwise : item;
  const lacking = tried?.needs.filter((feature) => !features.includes(feature)) ?? ['rpc'];
  if (tried === undefined || lacking.length > 0) return unsupported(lacking);
  return tried.kind === 'rules' ? rulesStanding(tried, progress) : planStanding(part, tried, progress);
}

function rulesStanding(item: RulesItem, progress: Progress): ItemStanding {
  const examination = progress.get('rules');
  if (examination?.settled !== true) return { state: 'pending', next: { kind: 'rules' } };
  if (examination.outcome.verdict !== 'examined')
    return {
      state: 'not-graded',
      why: examination.outcome.findings[0]?.summary ?? 'The rules were not asked.',
    };
  const mine = examination.outcome.checks.filter(({ check }) => item.questions.includes(check));
  const broken = mine.filter(({ outcome }) => outcome === 'fail');
  if (broken.length === 0) return checksStanding(mine);
  const rules = [...new Set(broken.map(({ section }) => section))];
  return {
    state: 'lost',
    why: `The node breaks ${rules.length === 1 ? 'the rule' : 'the rules'} ${rules.join(', ')}.`,
    shown: [{ findings: broken.map(findingOf), remarks: [], seen: broken[0]?.seen }],
  };
}

function contractStanding(mine: readonly CheckResult[]): ItemStanding {
  const failed = mine.filter(({ outcome }) => outcome === 'fail');
  if (failed.length === 0) return checksStanding(mine);
  const names = failed.map(({ check }) => check).join(', ');
  return {
    state: 'lost',
    why:
      failed.length === 1
        ? `The doctor’s check ${names} fails.`
        : `${failed.length} of the doctor’s checks fail: ${names}.`,
    shown: [{ findings: failed.map(findingOf), remarks: [] }],
  };
}

/** Of checks none of which failed. */
function checksStanding(mine: readonly CheckResult[]): ItemStanding {
  const untried = mine.filter(({ outcome }) => outcome === 'not-tried');
  const byLab = untried.find(({ cause }) => cause === 'lab');
  if (byLab !== undefined) return { state: 'not-graded', why: `The doctor could not try ${byLab.check}.` };
  const blocked = untried.filter(({ cause }) => cause === 'earlier-failure');
  if (blocked.length > 0)
    return {
      state: 'lost',
      why: `An earlier failure stood in the way of ${blocked.map(({ check }) => check).join(', ')}.`,
      shown: [],
    };
  if (!mine.some(({ outcome }) => outcome === 'pass'))
    return { state: 'unsupported', why: mine[0]?.text ?? 'The doctor has no check for this.' };
  return { state: 'earned', shown: [] };
}

function findingOf({ check, says, text, failure }: CheckResult): Finding {
  const report = failure === undefined ? text : failureLines(failure).join('\n');
  return { property: check, summary: says, details: report.split('\n') };
}

function planStanding(part: string, item: PlanItem, progress: Progress): ItemStanding {
  const passed: Shown[] = [];
  let doubt: string | undefined;
  for (const seed of item.seeds) {
    const job: Job = { kind: 'plan', part, item: item.name, seed };
    const tried = progress.get(jobKey(job));
    if (tried?.settled !== true) return { state: 'pending', next: job };
    const { outcome, attempts } = tried;
    if (outcome.verdict === 'examined') throw new TypeError(`${jobKey(job)} is no examination`);
    const { verdict: _, ...evidence } = outcome;
    const shown = { ...evidence, seed };
    if (outcome.verdict === 'pass') passed.push(shown);
    else if (outcome.verdict === 'fail')
      return { state: 'lost', why: 'A run did not pass.', shown: [...passed, shown] };
    else if (outcome.cause === 'node')
      return {
        state: 'lost',
        why: `The node did too little to show it (${runs(attempts)}).`,
        shown: [...passed, shown],
      };
    // A later seed may still lose the points for good.
    else
      doubt ??= `Undecided through the lab's or the machine's fault (${runs(attempts)}): ${outcome.findings[0]?.summary ?? 'no reason is known'}`;
  }
  return doubt === undefined ? { state: 'earned', shown: passed } : { state: 'not-graded', why: doubt };
}

function unsupported(lacking: readonly string[]): ItemStanding {
  return {
    state: 'unsupported',
    why: `Not tried: the node does not list ${lacking.map((feature) => `"${feature}"`).join(' and ')} among the features in its status.`,
  };
}

function runs(count: number): string {
  return count === 1 ? 'one run' : `${count} runs`;
}

/** Decides whether a search on real clusters that found no failure has done enough to pass, and words its result. */
import { skippedCheck, type CheckResult } from '../../check/check-result.ts';
import { describeRequirement } from '../../check/properties/coverage-requirements.ts';
import { countOf } from '../../support/count-of.ts';
import { inconclusiveStage, type SearchWork, type StageResult } from '../result.ts';
import type { Agenda } from './agenda.ts';
import type { SearchEvidence } from './tally.ts';

export interface SearchEnding {
  /** How the clusters ran, such as "one at a time". */
  readonly pool: string;
  /** Whether the user's time limit ended the search before its work was done. */
  readonly wasCut: boolean;
  /** Says what has kept the pool small, unless that was the CPU. */
  readonly whyFew: string | undefined;
}

/** The names in a message, before the rest is only counted. */
const namesMax = 3;

export function scenarioCounts({ core, outcomes }: Agenda): SearchWork['scenarios'] {
  const all = [...outcomes.values()].map(({ outcome }) => outcome);
  const skipped = all.filter((outcome) => outcome === 'skipped').length;
  const reached = all.filter((outcome) => outcome === 'reached').length;
  return { planned: core.length - skipped, ran: all.length - skipped, reached };
}

export function concludeWork(
  result: StageResult<SearchEvidence>,
  agenda: Agenda,
  { pool, wasCut, whyFew }: SearchEnding,
): StageResult<SearchEvidence> {
  const { inconclusive } = result.evidence;
  const checks = [...result.checks, ...skipsOf(agenda)];
  const { ran, reached } = scenarioCounts(agenda);
  const missed = missedScenarios(agenda).length;
  if (agenda.isComplete && 2 * missed <= ran) {
    const unobserved = ran - reached - missed;
    const parts = [
      `${reached} of ${countOf(ran, 'scenario')} reached`,
      unobserved === 0 ? [] : `${unobserved} not observed`,
      `${agenda.episodes} random passed`,
      inconclusive.length === 0 ? [] : `${inconclusive.length} inconclusive`,
      pool,
    ];
    return { ...result, checks, summary: parts.flat().join(', ') };
  }
  const [doubt] = inconclusive;
  const cause = [
    wasCut ? 'Give --for more time, or omit it.' : [],
    whyFew ?? [],
    doubt === undefined ? [] : `${countOf(inconclusive.length, 'run')} proved nothing (${doubt})`,
  ].flat();
  const headline = `${wasCut ? 'the search was too short' : 'the search is incomplete'}: ${shortfallOf(agenda)}.`;
  const stage = inconclusiveStage('coverage', 'node', [headline, ...cause].join(' '));
  return {
    ...stage,
    summary: wasCut ? `too short; ${shortfallOf(agenda)}` : stage.summary,
    checks: [...stage.checks, ...checks.filter(({ name }) => name !== 'seeds')],
    evidence: result.evidence,
    // The later stages could not make up for it, and the user has little time.
    blocks: wasCut,
  };
}

function shortfallOf(agenda: Agenda): string {
  const { planned, ran } = scenarioCounts(agenda);
  const [abandoned] = agenda.abandoned;
  if (abandoned !== undefined)
    return `${someOf([...agenda.abandoned.keys()])} got no verdict, because ${abandoned[1].replace(/\.$/, '')}`;
  if (ran < planned) return `${ran} of ${countOf(planned, 'scenario')} ran to a verdict`;
  const missed = missedScenarios(agenda);
  const [first] = missed;
  if (first !== undefined && 2 * missed.length > ran)
    return `${missed.length} of ${countOf(ran, 'scenario')} missed their state, and a pass allows at most half (${first.name}: ${first.reason})`;
  if (agenda.lacking.length > 0) return `its runs lack ${someOf(agenda.lacking.map(describeRequirement))}`;
  return `only ${countOf(agenda.episodes, 'random scenario')} ran to a verdict`;
}

/** Leaves out those whose lines have all run, although the lab cannot observe their effect on this node. */
function missedScenarios({ outcomes }: Agenda): { readonly name: string; readonly reason: string }[] {
  return [...outcomes].flatMap(([name, { outcome, reason = 'its run ended first' }]) =>
    outcome === 'missed' || outcome === 'unfinished' ? { name, reason } : [],
  );
}

function skipsOf({ outcomes, skipped }: Agenda): CheckResult[] {
  const ofScenarios = [...outcomes].flatMap(([name, { outcome, reason = '' }]): CheckResult[] => {
    if (outcome === 'reached' || outcome === 'unconfirmed') return [];
    const remedy = 'The scenarios are described in docs/reference/scenarios.md.';
    return outcome === 'skipped'
      ? [skippedCheck(name, 'feature', { reason, remedy })]
      : [skippedCheck(name, 'no-evidence', { reason: `it missed its state (${reason})`, remedy })];
  });
  return [...skipped.map(([name, skip]) => skippedCheck(name, 'feature', skip)), ...ofScenarios];
}

function someOf(names: readonly string[]): string {
  const more = names.length - namesMax;
  return `${names.slice(0, namesMax).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

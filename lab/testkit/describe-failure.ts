/**
 * Builds the message of a failed assertion. It must be self-contained, because a CI log may be all that the
 * reader has.
 */
import { describeFault } from '../formats/plan/describe-fault.ts';
import { shortDetails } from '../results/report/crash-lines.ts';
import { storyText } from '../results/story/story-lines.ts';
import { buildStory } from '../results/story/build-story.ts';
import type { PropertyResult } from '../check/property.ts';
import { seconds } from '../check/format.ts';
import type { RunHistory } from './run-history.ts';

const evidenceMax = 2;
const linesMax = 12;
const faultsMax = 10;

/**
 * Describes a failed run: the properties that did not pass and their evidence, the injected faults, and where
 * to find the report.
 */
export function describeFailure(run: RunHistory, properties: readonly PropertyResult[]): string {
  const culprits = properties.filter(({ verdict }) => verdict !== 'pass');
  // Also show any node crash, because it may explain why the cluster did not respond.
  const alive = run.property('alive');
  const showsCrash = alive?.verdict === 'fail' && !culprits.includes(alive);
  const { cause } = run.judgement;
  const hasFailed = culprits.some(({ verdict }) => verdict === 'fail');
  const story = hasFailed ? buildStory(run.judgement) : undefined;
  return [
    ...(story === undefined ? [] : storyText(story)),
    ...(showsCrash ? [...culprits, alive] : culprits).flatMap((property) => [
      ...evidenceLines(property, run),
      '',
    ]),
    ...(cause === undefined || story !== undefined
      ? []
      : [`Probable cause: ${cause.says}`, ...cause.proof.map((line) => `    ${line}`), '']),
    ...faultLines(run),
    ...runLines(run),
  ].join('\n');
}

function evidenceLines({ evidence }: PropertyResult, { judgement }: RunHistory): string[] {
  const firstEvidence = evidence.slice(0, evidenceMax);
  const hidden = evidence.length - firstEvidence.length;
  return [
    ...firstEvidence.flatMap((each) => {
      const { summary, events } = each;
      const details = shortDetails(each, judgement.facts.history);
      return [
        summary,
        ...(details.length > linesMax ? [`    … ${details.length - linesMax} earlier lines`] : []),
        ...details.slice(-linesMax).map((line) => `    ${line}`),
        ...(events.length === 0
          ? []
          : [`    history.jsonl, lines ${events.map((index) => index + 1).join(', ')}`]),
      ];
    }),
    ...(hidden > 0 ? [`… and ${hidden} more of this kind, in the report.`] : []),
  ];
}

function faultLines({ judgement: { facts } }: RunHistory): string[] {
  const lines = facts.steps.flatMap(({ fault, nodes, times: [, activeNs, , overNs], last }) => {
    const what = describeFault(fault, nodes);
    const { stage, reason = 'no reason was given' } = last.value;
    if (stage === 'skipped') return [`    ${what} was skipped: ${reason}`];
    return stage === 'over' ? [`    ${what}, ${seconds(activeNs)} to ${seconds(overNs)}`] : [];
  });
  if (lines.length === 0) return ['Faults: none', ''];
  const more = lines.length - faultsMax;
  return ['Faults:', ...lines.slice(0, faultsMax), ...(more > 0 ? [`    … and ${more} more`] : []), ''];
}

function runLines({ plan, info, report, directory }: RunHistory): string[] {
  const where = info.cluster === 'docker' ? 'containers' : 'processes';
  return [
    `Run:    ${plan.voters.length} × ${info.node} in ${where}, seed ${plan.seed}`,
    `Report: ${report}`,
    `Check:  ${info.command} check ${directory}`,
    ...(info.replay === undefined ? [] : [`Replay: ${info.replay}`]),
  ];
}

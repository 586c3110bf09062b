/** Reports the result of a custom workload's own check, which the run has recorded. */
import { conclude } from '../../support/check-outcome.ts';
import { describeOperation, lastLineOf } from '../describe-operation.ts';
import { violation } from '../finding.ts';
import { operationTimes } from '../operation-times.ts';
import { requiredProperty } from '../property.ts';

export const workload = requiredProperty('workload', 'safety', ({ history, operations }) => {
  const {
    name = '',
    examined = 0,
    violations = [],
  } = history.findLast((event) => event.f === 'workload-check')?.value ?? {};
  const byId = new Map(operations.map((operation) => [operation.invoke.index, operation]));
  const findings = violations.map(({ message, operations: ids }) => {
    const shown = ids.flatMap((id) => byId.get(id) ?? []);
    const timeText = operationTimes(shown);
    return violation({
      summary: `The check of the workload "${name}" failed: ${message}`,
      events: shown.flatMap((each) => [each.invoke.index, lastLineOf(each)]).toSorted((a, b) => a - b),
      details: shown.map((each) => describeOperation(each, timeText)),
    });
  });
  const nothing = {
    reason: `no operation on the keys of the workload "${name}" succeeded`,
    remedy: 'Check its requests and its finalReads().',
  };
  return {
    findings,
    ...conclude({ operations: examined }, nothing),
    holds: `The workload "${name}" accepts ${examined} successful operations.`,
  };
});

/** The API checks as a suite. They apply to stores too, so they load without the test cases. */
import { isCoursework, type NodeSpec } from '../../cluster/node-spec.ts';
import { stageNames } from '../../stages/stage-names.ts';
import type { OpenSuite, Picked, SuiteCall, SuiteTests } from '../../stages/suite.ts';
import { applicableChecks, selectedApiStage } from './api-stage.ts';
import { catalogue, checksNamed } from './catalogue.ts';
import type { ApiCheck } from './check.ts';
import type { ApiSimulator } from './examination.ts';

export const apiCheckNames: readonly string[] = catalogue.map(({ name }) => name);

export const apiChecks: SuiteTests<ApiSimulator> = { select, open };

function checksFor(spec: NodeSpec, names: readonly string[] | undefined): readonly ApiCheck[] {
  const applicable = applicableChecks(spec);
  return names === undefined ? applicable : checksNamed(names).filter((check) => applicable.includes(check));
}

function select(spec: NodeSpec, given: readonly string[]): Picked {
  const names = given.filter((name) => checksNamed([name]).length > 0);
  return { names, stages: checksFor(spec, names).length > 0 ? ['api'] : [] };
}

function open({ testbed, request, names, started }: SuiteCall<ApiSimulator>): OpenSuite {
  const { spec } = testbed.node;
  const later = names === undefined ? (request.stages ?? stageNames) : [];
  const onStart = (): void => started.resolve(undefined);
  return {
    run(_, context) {
      context.signal.addEventListener('abort', onStart, { once: true });
      return selectedApiStage(testbed, context, checksFor(spec, names), {
        isCoursework: isCoursework(spec),
        checksChanges: later.includes('search') || later.includes('cluster'),
        onStarted: onStart,
      }).finally(onStart);
    },
  };
}

import { catalogue } from '../../../conformance/api/catalogue.ts';
import type { ApiCheck } from '../../../conformance/api/check.ts';
import type { SelectedPlan } from '../../../stages/selection/selected-plan.ts';
import { judgedPlan } from '../../stages/judged-plan.ts';
import { casesNamed, selectionOf, type Selection } from '../../stages/selection.ts';
import type { Item, Part, PlanItem } from './rubric.ts';

/** Returns the tests that grade an item. */
export function itemSelection(part: Part, item: Item): Selection {
  switch (item.kind) {
    case 'contract':
      return selectionOf({ needs: part.needs, api: apiChecksOf(item) });
    case 'plan':
      return selectionOf({ needs: item.needs, plans: runsOf(part, item) });
    case 'rules': {
      const runs = item.otherwise === undefined ? [] : runsOf(part, item.otherwise);
      const plans = runs.map((run) => ({ ...run, isFallback: true }));
      return selectionOf({ needs: item.needs, cases: casesNamed(item.questions), plans });
    }
  }
}

export function apiChecksOf(item: Item): ApiCheck[] {
  return catalogue.filter(({ name, section }) => selectsCheck(item, name, section));
}

export function selectsCheck(item: Item, name: string, section: string): boolean {
  return item.kind === 'contract' && (item.checks?.includes(name) ?? item.sections.includes(section));
}

function runsOf(part: Part, { name, plan, seeds }: PlanItem): SelectedPlan[] {
  return seeds.map((seed) => ({
    plan: judgedPlan({ ...plan, seed }, part.judgedBy),
    name: `${part.name}-${name}`,
    checkName: name,
  }));
}

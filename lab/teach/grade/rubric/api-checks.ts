/** The API checks that an item of a rubric selects. */
import { catalogue } from '../../../conformance/api/catalogue.ts';
import type { ApiCheck } from '../../../conformance/api/check.ts';
import type { Item } from './rubric.ts';

export function apiChecksOf(item: Item): ApiCheck[] {
  return catalogue.filter(({ name, section }) => selectsCheck(item, name, section));
}

export function selectsCheck(item: Item, name: string, section: string): boolean {
  return item.kind === 'contract' && (item.checks?.includes(name) ?? item.sections.includes(section));
}

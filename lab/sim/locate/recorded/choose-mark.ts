import type { RaftRuleName } from '../../../check/rules/rules.ts';
import type { Mark, Recording } from '../../../formats/recording/recording.ts';

export interface Symptom {
  readonly node?: string | undefined;
  readonly rule?: RaftRuleName | undefined;
  readonly isStall: boolean;
}

export function chooseMark({ events }: Recording, _symptom: Symptom): Mark & { readonly action: string } {
  const event = events.findLastIndex((each) => each.exception ?? each.outputs.length > 0);
  const { at, position } = events[event]?.exception ?? events[event]?.outputs.at(-1) ?? {};
  return { event: Math.max(0, event), at, position, values: [], action: 'n1 ran this line' };
}

/** Which section of the chapters a student needs next. A task is a substep, or else a step. */
import type { Section } from './content.ts';

/** Returns the task's section, or the first of those that lead up to it, such as a lab's introduction. */
export function sectionOfTask(sections: readonly Section[], task: string): Section | undefined {
  const at = sections.findIndex(({ id }) => id === task);
  if (!hasCode(sections, at)) return sections[at];
  return sections[sections.findLastIndex((_, each) => each < at && hasCode(sections, each)) + 1];
}

/** A step with substeps only introduces them. */
export function hasCode(sections: readonly Section[], at: number): boolean {
  const kind = sections[at]?.kind;
  return kind === 'substep' || (kind === 'step' && sections[at + 1]?.kind !== 'substep');
}

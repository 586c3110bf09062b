/** Keeps the meaning of the scenarios that earlier releases wrote. Those releases accepted lines without an effect. */
import { parseScenario } from '../../../scenario/parse-scenario.ts';
import { isTriggered, type Plan } from '../plan.ts';
import type { PlannedScenario } from './planned-scenario.ts';

export function isCompiled({ scenarios = [] }: Plan): boolean {
  return scenarios.some(({ actions }) => actions !== undefined);
}

/** Replaces compiled scenarios, whose faults were steps of the schedule, by their texts. Other plans stay as they are. */
export function upgradePlan(plan: Plan): Plan {
  const { schedule, scenarios = [] } = plan;
  if (!isCompiled(plan)) return plan;
  const byName = new Map(scenarios.map((scenario) => [scenario.name, scenario]));
  const upgraded: Plan = { ...plan, schedule: [] };
  const kept = new Map<string, PlannedScenario>();
  const waiting: PlannedScenario[] = [];
  for (const step of schedule) {
    const compiled = byName.get(step.round ?? '');
    if (compiled === undefined) {
      upgraded.schedule.push(step);
      if (!isTriggered(step)) for (const scenario of waiting.splice(0)) scenario.before = step.id;
    } else if (!kept.has(compiled.name)) {
      const { name, isCore } = compiled;
      const text = excuseIdleLines(upgradeText(compiled.text), name, plan);
      const scenario = { name, text, ...(isCore && { isCore }), idPrefix: step.id.replace(/\d+$/, '') };
      kept.set(name, scenario);
      waiting.push(scenario);
    }
  }
  return { ...upgraded, scenarios: [...kept.values()] };
}

/** The lines with which version 0.8 ended every combination of a state and a fault, in its two forms. */
const combinationEnds = [
  /^let behind = minority except leader ([ab])\nisolate behind\nwrite before\nlet ahead = minority except behind \1\nisolate ahead\n(?:.+\n){1,12}write after\nread-back$/m,
  /^let away = minority except a\nisolate away\nheal a\nstart-clients\nwrite after\nread-back$/m,
];

/** A saved combination has lines that only some states need. They become optional. */
export function upgradeText(text: string): string {
  const actions = text
    .split(/\r\n?|\n/)
    .filter((line) => line !== '' && !line.startsWith('#'))
    .join('\n');
  const isCombination = combinationEnds.some((end) => end.test(actions));
  return isCombination
    ? text.replaceAll(/^(?:heal|start-clients|isolate behind|isolate ahead|send 2 writes to a)$/gm, 'try $&')
    : text;
}

/** Before the setting `shrunk` existed, this comment was the only mark of a shrunk scenario. Nothing writes it now. */
export function hasFormerShrunkHeader(text: string): boolean {
  return text.startsWith('# Shrunk from a failed run');
}

function excuseIdleLines(text: string, file: string, { nodes }: Plan): string {
  const idle = new Set<number>();
  parseScenario(text, { file, nodes: nodes.length, onNoEffect: (line) => idle.add(line) });
  return text
    .split('\n')
    .map((line, at) => (idle.has(at + 1) ? `try ${line}` : line))
    .join('\n');
}

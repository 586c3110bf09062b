/** For each rule the mistake that breaks it, and the right way. */
import { raftRules, type RaftRuleName } from '../../../check/invariants/catalogue.ts';
import type { DeedWords, Text } from '../text.ts';
import { electionDeeds } from './elections.ts';
import { replicationDeeds } from './replication.ts';
import { serviceDeeds } from './service.ts';

const deeds: Readonly<Record<RaftRuleName, DeedWords>> = {
  ...electionDeeds,
  ...replicationDeeds,
  ...serviceDeeds,
};

/** The node and its mistake. */
export function didWrong(rule: RaftRuleName, node: string | undefined): Text {
  const [did, , didZh] = deeds[rule];
  return { en: did.replace('{}', () => node ?? 'A node'), zh: didZh.replace('{}', () => node ?? '某个节点') };
}

/** The way to keep the rule, with the rule's place in the paper. */
export function doneRight(rule: RaftRuleName): Text {
  const [, en, , zh] = deeds[rule];
  const { source } = raftRules[rule];
  return { en: `${en.slice(0, -1)} (${source}).`, zh: `${zh.slice(0, -1)}（${source}）。` };
}

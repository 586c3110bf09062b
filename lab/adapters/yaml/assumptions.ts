/** What the lab assumes where a YAML adapter is silent. Only assumptions that can affect a verdict are listed. */
import type { Store } from './schema.ts';

/**
 * Covers the defaults of etcd and hashicorp/raft. Too long a guess only costs time; too short a one shortens the
 * limits.
 */
export const defaultElectionMs: [number, number] = [1_000, 3_000];
const filesListed = 3;

/** Returns lines to print. Each assumption names the field that replaces it. */
export function describeAssumptions({
  electionMs,
  durability,
  read,
  write,
  copies,
  startsInData,
}: Store): string[] {
  const assumed = [
    electionMs === undefined && `elections take ${defaultElectionMs.join(' to ')} ms (electionMs)`,
    durability === undefined && 'writes are flushed (durability)',
    write && write.ok === undefined && 'a plain 2xx is a commit (write.ok)',
    read && read.missing === undefined && 'an empty 404 is a missing key (read.missing)',
  ].filter((text) => typeof text === 'string');
  const listed = copies.slice(0, filesListed).map(({ original }) => original);
  return [
    assumed.length > 0 && `Assuming that ${assumed.join(', ')}.`,
    copies.length > 0 &&
      `The nodes get copies of ${listed.join(', ')}${copies.length > filesListed ? ', …' : ''} in their data directories.`,
    startsInData === false &&
      "The nodes start in the adapter's folder (startsInData). What they write outside {data} stays there, and survives power cuts.",
  ].filter((line) => typeof line === 'string');
}

/** Variants that differ in what they store, when they wait for the disk, and how they handle snapshots. */
import type { Variants } from './variant.ts';

export const storage: Variants = {
  'waits-for-disk': {
    hooks({ outbox }) {
      outbox.send = (to, message) => outbox.sendWhenDurable(to, message);
      return {};
    },
  },
  'volatile-commit-index': {
    options({ recovered }) {
      const { hardState, entries, base } = recovered;
      // A configuration takes effect when it is committed, so the node must remember that much.
      const configuration = entries.findLast(
        ({ index, payload }) => index <= hardState.commit && payload.kind === 'configuration',
      );
      return {
        recovered: { ...recovered, hardState: { ...hardState, commit: configuration?.index ?? base.index } },
      };
    },
  },
  'snapshots-often': {
    tune: (tuning) => ({ ...tuning, snapshotEntries: Math.min(tuning.snapshotEntries, 10) }),
  },
  'keeps-trailing-entries': { options: () => ({ keptEntries: 10_240 }) },
  'keeps-no-trailing-entries': { options: () => ({ keptEntries: 0 }) },
  'small-snapshot-chunks': { options: () => ({ chunkBytes: 64 }) },
  'installs-redundant-snapshots': { rules: { isNews: (base, commit) => base.index > commit } },
};

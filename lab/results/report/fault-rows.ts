/** The timeline has a labelled row for each family of faults, so that colour is not all that tells them apart. */
import { faultTraits, type Fault } from '../../formats/plan/plan.ts';

/** The rows in their order, with their hues. */
export const faultHues = {
  partition: 28,
  'bad network': 48,
  'RPC fault': 85,
  'client link': 180,
  pause: 215,
  crash: 355,
  'power cut': 320,
  'disk fault': 275,
  membership: 150,
  'admin call': 245,
  'load change': 195,
} as const;

export function faultRowOf({ kind }: Fault): keyof typeof faultHues {
  const { affects, targets, feature } = faultTraits[kind];
  if (kind === 'quiet') return 'load change';
  if (kind === 'corrupt') return 'disk fault';
  switch (affects) {
    case 'peer-links':
      if (targets === 'partitioned') return 'partition';
      return feature === 'rpc' ? 'RPC fault' : 'bad network';
    case 'client-links':
      return 'client link';
    case 'processes':
      return targets === 'paused' ? 'pause' : 'crash';
    case 'disks':
      return targets === 'killed' ? 'power cut' : 'disk fault';
    case 'requests':
      if (feature === null) return 'load change';
      return feature === 'membership' ? 'membership' : 'admin call';
  }
}

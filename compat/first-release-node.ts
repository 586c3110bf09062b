/** A user's node that names only the parts of the first release, and prints a line when its own part is used. */
import { referenceComposition, runNode, type Composition } from '@raft-lab/node';

const { rules, openStorage, acknowledgeAt, atDeadline } = referenceComposition;
const mine: Composition = {
  rules,
  openStorage,
  acknowledgeAt,
  atDeadline,
  createRegisters() {
    process.stdout.write('my registers\n');
    return referenceComposition.createRegisters();
  },
};
await runNode(mine);

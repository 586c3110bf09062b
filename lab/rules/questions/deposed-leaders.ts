/** Leaders that work on for a moment although another one leads, as released libraries did. */
import { hearHeartbeats } from '../moves.ts';
import * as must from '../must.ts';
import type { WrittenQuestions } from '../question.ts';

/** The write has to come while the node is between two steps of its own. */
const triesMax = 8;

export const deposedLeaders: WrittenQuestions = {
  'deposed-leader-appends-nothing': {
    rule: 'log-matching',
    source: 'Raft §5.1, §5.3',
    says: 'A leader that has heard the leader of a later term appends nothing more.',
    reports: ['camunda/camunda#5360, 2020', 'nats-io/nats-server#7297, 2025', 'hashicorp/raft#695, 2026'],
    async ask(scene) {
      for (let tries = 0; tries < triesMax; tries += 1) {
        const term = await scene.letLeadAndCommit('x', 'one');
        // A node that answers too early fails elsewhere: here the others are to have the write.
        await hearHeartbeats(scene, term);
        const { fate } = scene;
        // No answer tells n1 that it leads no more: only the heartbeats of n2 do.
        scene.fate = () => 'lost';
        const next = scene.lead('n2', scene.latestLog);
        // Its answer shows that the node has heard n2. A wrong one may keep silent.
        await scene.time.within(next.send(0, 0, 0, true), scene.heartbeatMs);
        const late = scene.client.write('x', 'two');
        await scene.time.wait(2 * scene.heartbeatMs);
        scene.fate = fate;
        await next.write('y', 'three').commit();
        await late;
        await scene.letLeadAndCommit('z', 'one');
        await must.hold(scene, 'y', 'three', 'which n2 wrote and committed');
        await must.hold(scene, 'x', 'one', 'since n2 led when "two" came');
      }
    },
  },
};

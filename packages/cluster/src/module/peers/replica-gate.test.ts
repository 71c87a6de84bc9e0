// SPDX-License-Identifier: Apache-2.0
import type { Image } from '@aeron/client';
import { CLUSTER_SCHEMA } from '@aeron/codecs/internal-cluster';
import { ReplicaGate } from './replica-gate.ts';

const [VOTER, LEARNER, STANDBY] = [1, 2, 3];
const members = ['voter', 'voter', 'learner', 'standby'].map((role, id) => ({ id, role }));
const image = { identity: 'replica:backup', sourceIdentity: 'b:1' } as unknown as Image;
const newGate = () =>
  new ReplicaGate({ membership: { configuration: { members } } as never, onError: () => undefined });
const admitted = (senderId: number | undefined, hasTrailer = true) =>
  Object.keys(CLUSTER_SCHEMA.messages).filter((type) =>
    newGate().admits({ type }, senderId, hasTrailer, image, () => 0),
  );

it('a replica cannot act as a voter or as a Java member', () => {
  const ofBackups = ['BackupQuery', 'ChallengeResponse', 'HeartbeatRequest'];
  for (const senderId of [VOTER, LEARNER, 9, undefined]) {
    expect(admitted(senderId).sort()).toEqual([...ofBackups, 'MemberConfiguration'].sort());
  }
  expect(admitted(STANDBY, false).sort()).toEqual(ofBackups);
});

it('a standby with such a key neither votes, leads, terminates the cluster, offers a snapshot, nor starts a term', () => {
  const harmful = /Vote|Leadership|CommitPosition|TerminationPosition|StopCatchup|StandbySnapshot|^ReadPosition$/;
  expect(admitted(STANDBY).filter((type) => harmful.test(type))).toEqual([]);
  const gate = newGate();
  const canvass = (logLeadershipTermId: number) =>
    gate.admits({ type: 'CanvassPosition', logLeadershipTermId }, STANDBY, true, image, () => 5);
  expect([canvass(5), canvass(6), gate.has(STANDBY)]).toEqual([true, false, true]);
});

// SPDX-License-Identifier: Apache-2.0
import { newSessionHeader, SESSION_HEADER_LENGTH } from '../protocol/session-header.ts';
import { checkEgressListener, EgressStream } from './egress-stream.ts';

const UNFRAGMENTED = 0xc0;

it.each([
  [false, ['member:node0', 'member:node0']],
  [true, ['member:node0', 'replica:backup', 'replica:backup', 'member:node0']],
])(
  'accepts the responses of a replica only if it reads at a standby: readFromStandby=%s',
  (readFromStandby, expected) => {
    const { buffer } = newSessionHeader().set({ leadershipTermId: 0, clusterSessionId: 7, timestamp: 0 });
    const [member, replica] = [{ identity: 'member:node0' }, { identity: 'replica:backup' }];
    const pollBatched = (onFragment: (...fragment: unknown[]) => void): void => {
      for (const context of [member, replica, replica, member]) {
        onFragment(buffer, 0, SESSION_HEADER_LENGTH, { flags: UNFRAGMENTED, context });
      }
    };
    const senders: string[] = [];
    const onMessage = (...given: unknown[]) =>
      void senders.push((given[5] as { context: typeof member }).context.identity);
    new EgressStream({ images: [{ pollBatched }] } as never, 7, { onMessage }, {} as never, readFromStandby).poll(
      false,
    );
    expect(senders).toEqual(expected);
  },
);

it.each([
  ['onMessage', undefined],
  ['onMessage', 7],
  ['onSessionEvent', 7],
  ['onNewLeader', 7],
  ['onAdminResponse', 7],
  ['onForeignMessage', 7],
])('rejects a listener whose callback is no function: %s=%s', (name, value) => {
  expect(() => checkEgressListener({ onMessage: () => undefined, [name]: value })).toThrow(
    expect.objectContaining({ code: 'INVALID_ARGUMENT', message: expect.stringContaining(`${name}=${value}`) }),
  );
});

// SPDX-License-Identifier: Apache-2.0
import { ServiceQueries } from './service-queries.ts';

describe.each(['respond', 'validate'] as const)('a service that is to %s at the read index 640', (method) => {
  it.each([
    ['waits until it has applied that position', 'LEADER', 608, false, [false, 0]],
    ['waits until it has applied all of an entry', 'LEADER', 640, true, [false, 0]],
    ['is called at that position', 'LEADER', 640, false, [true, 1]],
    ['is not called if its member no longer leads', 'FOLLOWER', 640, false, [true, 0]],
  ])('%s', (_, role, logPosition, isWithinEntry, expected) => {
    let callCount = 0;
    const queries = new ServiceQueries({
      state: { role, logPosition },
      callbacks: { isWithinEntry, attempt: () => callCount++ },
      sessions: new Map([[1, {}]]),
      meter: { onQuery: () => undefined },
      link: { post: () => undefined },
    } as never);
    const isTaken = queries[method]({
      clusterSessionId: 1,
      logPosition: 640,
      isLast: true,
      payload: new Uint8Array(8),
    } as never);
    expect([isTaken, callCount]).toEqual(expected);
  });
});

it.each([
  ['accepts it', 1, () => true, true],
  ['doubts it', 1, () => false, false],
  ['has no callback for that', 1, undefined, false],
  ['does not know the session yet', 2, () => true, false],
])(
  'an early validation of a message does not wait, if the service %s',
  (_, clusterSessionId, onValidateEarly, isAdmitted) => {
    const post = jest.fn();
    const queries = new ServiceQueries({
      state: { role: 'LEADER', logPosition: 0 },
      service: { onValidateEarly, onValidate: () => true },
      callbacks: { attempt: (_name: string, call: () => unknown) => call() },
      sessions: new Map([[1, {}]]),
      meter: { onQuery: () => undefined },
      link: { post },
    } as never);
    queries.validate({ clusterSessionId, logPosition: -1, isLast: true, payload: new Uint8Array(8) } as never);
    expect(post.mock.calls).toMatchObject([[{}, { isAdmitted }]]);
  },
);

// SPDX-License-Identifier: Apache-2.0
import { CatchupReplays } from './catchup-replays.ts';

it.each([
  [false, 1],
  [true, 0],
])('reports a failed replay unless its follower has stopped gracefully: hasStopped=%s', (hasStopped, errorCount) => {
  const [onError, onFailed, request] = [jest.fn(), jest.fn(), jest.fn().mockReturnValue({})];
  const dependencies = {
    config: { followerCatchupChannel: 'aeron:udp' },
    aeron: { countersReader: { nextAllocated: () => -1 } },
    onError,
  };
  const inbox = { lastContact: () => ({ imageId: 1, hasStopped }) };
  const replays = new CatchupReplays(dependencies as never, { archive: { request } as never, inbox }, onFailed);
  const effect = { type: 'startCatchupReplay', memberId: 1, position: 0, catchupEndpoint: 'b:9005' } as const;
  replays.start(effect, { recordingId: 0, logSessionId: 7 });
  request.mock.calls[0][2].onAsyncError(new Error('no connection established for replay'));
  expect(onError).toHaveBeenCalledTimes(errorCount);
  expect(onFailed).toHaveBeenCalledWith(1);
});

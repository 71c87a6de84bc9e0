// SPDX-License-Identifier: Apache-2.0
import type { ArchiveSession } from '@aeron/archive/low-level';
import { LogRecording } from './log-recording.ts';

const FORMAT = { initialTermId: 0, termBufferLength: 65_536, mtuLength: 1408 };

interface Request {
  readonly name: string;
  readonly fields: object;
  isDone: boolean;
  relevantId: number;
}

it('a start that was abandoned before the archive responded is stopped, too', () => {
  const requests: Request[] = [];
  const archive = {
    request: (name: string, fields: object) => {
      const request = { name, fields, isDone: false, relevantId: 0 };
      requests.push(request);
      return request;
    },
    abandon: () => undefined,
  };
  const respond = (relevantId: number): void =>
    void Object.assign(requests.at(-1) as Request, { isDone: true, relevantId });
  const recording = new LogRecording(archive as unknown as ArchiveSession, 5, FORMAT, 0);
  const starting = recording.start({ channel: 'aeron:ipc', streamId: 100, sourceLocation: 'LOCAL' });
  starting.next();
  starting.return();

  const stopping = recording.stop();
  stopping.next();
  respond(77);
  stopping.next();
  expect(requests.at(-1)).toMatchObject({ name: 'StopRecordingSubscriptionRequest', fields: { subscriptionId: 77 } });
  respond(0);
  stopping.next();
  respond(640);
  expect(stopping.next().done).toBe(true);
  expect(recording.position).toBe(640);
});

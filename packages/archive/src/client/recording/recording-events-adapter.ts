// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the events that an archive publishes about its recordings. An archive drops events that it can't send, so they
 * are only hints: to be sure that data is stored, query the recording's position.
 */
import type { Subscription } from '@aeron/client';
import type {
  RecordingProgressFields,
  RecordingStartedFields,
  RecordingStoppedFields,
} from '@aeron/codecs/internal-archive';
import { checkArgument, checkListener, Expect } from '@aeron/core/internal';
import { ControlStream } from '../control/archive-proxy.ts';

/**
 * Receives the events that an archive publishes about all of its recordings.
 *
 * @source aeron-archive/RecordingEventsListener
 */
export interface RecordingEventsListener {
  /** A recording started, or was extended. */
  onStart?(event: RecordingStartedFields): void;
  /** The archive has written up to a position. Some of these events may be dropped, so use the latest one. */
  onProgress?(event: RecordingProgressFields): void;
  /** A recording stopped. */
  onStop?(event: RecordingStoppedFields): void;
}

/** Calls a listener for each event when it is polled. @source aeron-archive/RecordingEventsAdapter */
export class RecordingEventsAdapter extends ControlStream {
  /** @param subscription a subscription to the archive's `recordingEventsChannel` and `recordingEventsStreamId`. */
  constructor(listener: RecordingEventsListener, subscription: Subscription, fragmentLimit?: number) {
    checkArgument('listener', listener, Expect.record);
    checkListener(listener, { onStart: Expect.function, onProgress: Expect.function, onStop: Expect.function });
    super(
      subscription,
      {
        RecordingStarted: (message) => listener.onStart?.(message.toObject()),
        RecordingProgress: (message) => listener.onProgress?.(message.toObject()),
        RecordingStopped: (message) => listener.onStop?.(message.toObject()),
      },
      fragmentLimit,
    );
  }
}

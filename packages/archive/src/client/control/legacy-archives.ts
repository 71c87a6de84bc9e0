// SPDX-License-Identifier: Apache-2.0
/** Emulates or rejects the requests that older archives ignore or misread. */
import { NULL_VALUE } from '@aeron/client/low-level';
import { composeVersion, formatVersion } from '@aeron/codecs/internal';
import { AeronError, withFields } from '@aeron/core/internal';
import type { ArchiveRequestName } from './archive-proxy.ts';
import type { ArchiveRequest, ArchiveRequestOptions } from './archive-request.ts';
import { REPLAY_ALL_AND_STOP } from './replay-params.ts';

/** The part of a session that is needed to send substitute requests to an older archive. */
interface LegacySession {
  readonly archiveVersion: number;
  request(
    name: 'RecordingPositionRequest' | 'StopPositionRequest',
    fields: { recordingId: number },
    options: ArchiveRequestOptions,
  ): unknown;
}

/** The protocol version that introduced each request. Java Aeron 1.44 has protocol 1.11, and 1.49 has 1.12. */
const MIN_VERSION_BY_REQUEST: Partial<Record<ArchiveRequestName, number>> = {
  ArchiveIdRequest: composeVersion(1, 11, 0),
  MaxRecordedPositionRequest: composeVersion(1, 11, 0),
  ReplayTokenRequest: composeVersion(1, 11, 0),
  UpdateChannelRequest: composeVersion(1, 12, 0),
};

const FIRST_VERSION_WITH_REPLAY_AND_STOP = composeVersion(1, 12, 0);

/**
 * The index of the last of four queries that emulate `MaxRecordedPositionRequest`. They alternate between the recording
 * position and the stop position. Each is queried twice, because the recording may stop or be extended in between.
 */
const LAST_POSITION_QUERY_INDEX = 3;

/** The first protocol version whose archives understand a request. */
export function requiredVersion(name: ArchiveRequestName, fields: object): number {
  const isReplayAllAndStop = 'length' in fields && fields.length === REPLAY_ALL_AND_STOP;
  return isReplayAllAndStop ? FIRST_VERSION_WITH_REPLAY_AND_STOP : (MIN_VERSION_BY_REQUEST[name] ?? 0);
}

/** Emulates a request that the archive is too old for, or fails it with an error that names the required version. */
export function emulateForLegacyArchive(
  session: LegacySession,
  request: ArchiveRequest<unknown>,
  fields: object,
  timeoutNs: number | undefined,
): void {
  if (request.name === 'ArchiveIdRequest') {
    request.succeed(BigInt(NULL_VALUE));
  } else if (request.name === 'MaxRecordedPositionRequest') {
    const query = (step: number): void => {
      const onDone = ({ error, relevantIdExact }: ArchiveRequest<unknown>): void => {
        if (error !== undefined) {
          request.fail(error);
        } else if (relevantIdExact >= 0n || step === LAST_POSITION_QUERY_INDEX) {
          request.succeed(relevantIdExact);
        } else {
          query(step + 1);
        }
      };
      session.request(
        step % 2 === 0 ? 'RecordingPositionRequest' : 'StopPositionRequest',
        fields as { recordingId: number },
        { onDone, timeoutNs },
      );
    };
    query(0);
  } else {
    const versions = withFields`protocolVersion=${formatVersion(session.archiveVersion)} needed=${formatVersion(requiredVersion(request.name, fields))}`;
    request.fail(
      new AeronError('ARCHIVE', withFields`${request.operation}: the archive is too old for this request: ${versions}`),
    );
  }
}

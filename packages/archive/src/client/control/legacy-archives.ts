// SPDX-License-Identifier: Apache-2.0
/** Requests that older archives ignore or misread. The client settles these itself. */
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

/**
 * The protocol version that introduced each request. Java Aeron uses protocol 1.11 since its release 1.44, and protocol
 * 1.12 since its release 1.49.
 */
const MIN_VERSIONS: Partial<Record<ArchiveRequestName, number>> = {
  ArchiveIdRequest: composeVersion(1, 11, 0),
  MaxRecordedPositionRequest: composeVersion(1, 11, 0),
  ReplayTokenRequest: composeVersion(1, 11, 0),
  UpdateChannelRequest: composeVersion(1, 12, 0),
};

const FIRST_VERSION_WITH_REPLAY_AND_STOP = composeVersion(1, 12, 0);

/**
 * The index of the last of the four steps that emulate `MaxRecordedPositionRequest`. An active recording has a
 * recording position, and a stopped recording has a stop position, so the steps query these two alternately. Each is
 * queried twice, because the recording can be extended or stop between two requests. If no step finds a position, the
 * result is -1, as in newer archives.
 */
const LAST_POSITION_STEP = 3;

/** The first protocol version whose archives understand a request. */
export function requiredVersion(name: ArchiveRequestName, fields: object): number {
  const stopsAtEnd = 'length' in fields && fields.length === REPLAY_ALL_AND_STOP;
  return stopsAtEnd ? FIRST_VERSION_WITH_REPLAY_AND_STOP : (MIN_VERSIONS[name] ?? 0);
}

/**
 * Settles a request that the archive is too old to understand. The request is emulated if possible. Otherwise it fails
 * with an error that names the archive's version and the required version.
 */
export function emulateForLegacyArchive(
  session: LegacySession,
  request: ArchiveRequest<unknown>,
  fields: object,
  timeoutNs: number | undefined,
): void {
  if (request.name === 'ArchiveIdRequest') {
    request.succeed(BigInt(NULL_VALUE));
  } else if (request.name === 'MaxRecordedPositionRequest') {
    const ask = (step: number): void => {
      const onDone = ({ error, relevantIdExact }: ArchiveRequest<unknown>): void => {
        if (error !== undefined) {
          request.fail(error);
        } else if (relevantIdExact >= 0n || step === LAST_POSITION_STEP) {
          request.succeed(relevantIdExact);
        } else {
          ask(step + 1);
        }
      };
      session.request(
        step % 2 === 0 ? 'RecordingPositionRequest' : 'StopPositionRequest',
        fields as { recordingId: number },
        { onDone, timeoutNs },
      );
    };
    ask(0);
  } else {
    const versions = withFields`protocolVersion=${formatVersion(session.archiveVersion)} needed=${formatVersion(requiredVersion(request.name, fields))}`;
    request.fail(
      new AeronError('ARCHIVE', withFields`${request.operation}: the archive is too old for this request: ${versions}`),
    );
  }
}

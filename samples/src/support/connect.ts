// SPDX-License-Identifier: Apache-2.0
/** Connects a sample to its media driver, which can be embedded. */
import { Aeron, type AeronOptions, type Image } from '@aeron/client';
import { MediaDriver } from '@aeron/driver';
import type { SampleOptions } from '../options/parse-options.ts';

/** A client, and its embedded driver if there is one. */
export interface Session extends AsyncDisposable {
  readonly aeron: Aeron;
  /** Aborted when the sample must stop. The reason is an error if the client has lost its driver. */
  readonly stopping: AbortSignal;
}

/**
 * Connects. Waits at most ten seconds for a driver.
 *
 * @param stopping aborts the connection attempt and the session.
 */
export async function connect(
  options: SampleOptions,
  stopping: AbortSignal,
  handlers: AeronOptions = {},
): Promise<Session> {
  const driver = options.settings.embeddedMediaDriver ? await launchEmbedded(options) : undefined;
  const aeronDirectoryName = driver?.aeronDirectoryName ?? options.aeronDirectoryName;
  try {
    const aeron = await Aeron.connect({
      properties: options.properties,
      ...(aeronDirectoryName === undefined ? {} : { aeronDirectoryName }),
      // An error in a fragment handler stops the sample.
      subscriberErrorHandler: (error) => {
        throw error;
      },
      ...handlers,
      signal: stopping,
    });
    const lost = new AbortController();
    const onClose = (): void => lost.abort(new Error(`the client was closed: ${aeron}`));
    aeron.on('close', onClose);
    return {
      aeron,
      stopping: AbortSignal.any([stopping, lost.signal]),
      [Symbol.asyncDispose]: async () => {
        aeron.off('close', onClose);
        await aeron.close();
        await driver?.close();
      },
    };
  } catch (error) {
    await driver?.close();
    throw error;
  }
}

/** Launches a driver. It has its own directory unless the command line specifies one. */
export function launchEmbedded(options: SampleOptions): Promise<MediaDriver> {
  const { aeronDirectoryName, properties } = options;
  return MediaDriver.launchEmbedded({
    properties,
    ...(aeronDirectoryName === undefined ? {} : { aeronDirectoryName }),
  });
}

/** Options for `connect` that print available and unavailable images. */
export const PRINT_IMAGES = {
  availableImageHandler: (image: Image): void => {
    const { channel, streamId } = image.subscription;
    console.log(
      `Available image on ${channel} streamId=${streamId} sessionId=${image.sessionId} ` +
        `mtu=${image.mtuLength} term-length=${image.termBufferLength} from ${image.sourceIdentity}`,
    );
  },
  unavailableImageHandler: (image: Image): void => {
    const { channel, streamId } = image.subscription;
    console.log(`Unavailable image on ${channel} streamId=${streamId} sessionId=${image.sessionId}`);
  },
} satisfies AeronOptions;

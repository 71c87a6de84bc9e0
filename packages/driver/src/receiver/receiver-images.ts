// SPDX-License-Identifier: Apache-2.0
/**
 * The images of the receiver. An image is added after the conductor has created its half. It is removed when packets stop or the conductor
 * requests it. The conductor is always told about the removal. Runs in the receiver.
 */
import type { CycleTime } from '@aeron/core/internal';

import type { ReceiverCommand, ReceiverImageSpec } from '../agents/agent-commands.ts';
import { IdleTurns, MANY_TURNS } from '../agents/idle-turns.ts';
import type { ReceiverResources } from '../agents/network-resources.ts';
import { SharedImageState } from '../shared-state/shared-image-state.ts';
import { stateSlot, WakeList } from '../shared-state/state-table.ts';
import { WakeFlags } from '../shared-state/wake-flags.ts';
import type { ReceiveChannelEndpoint } from './receive-channel-endpoint.ts';
import { ReceiveTimestamp } from './receive-timestamp.ts';
import type { ReceiveTransport } from './receive-transport.ts';
import type { ReceiverDependencies } from './receiver-dependencies.ts';
import { ReceiverImage } from './receiver-image.ts';
import { createImageDependencies } from './receiver-image-dependencies.ts';

type RemoveCoolDown = Extract<ReceiverCommand, { kind: 'remove-cool-down' }>;

export class ReceiverImages {
  readonly #resources: ReceiverResources;
  readonly #dependencies: ReceiverDependencies;
  readonly #images: ReceiverImage[] = [];
  readonly #turns = new IdleTurns(MANY_TURNS);
  readonly #wakeFlags: WakeFlags;

  constructor(resources: ReceiverResources, dependencies: ReceiverDependencies) {
    this.#wakeFlags = new WakeFlags(resources.stateMemory, WakeList.RECEIVER_IMAGES);
    this.#resources = resources;
    this.#dependencies = dependencies;
  }

  get count(): number {
    return this.#images.length;
  }

  /** Does one pass over all images. @returns work count. */
  work(now: CycleTime): number {
    let workCount = 0;
    this.#turns.begin(this.#images.length, now);
    const hasWakeFlags = this.#wakeFlags.begin();
    // Backwards, because removing an image moves the last one into its place.
    for (let i = this.#images.length - 1; i >= 0; i--) {
      const image = this.#images[i];
      if (image === undefined) {
        continue;
      }
      if (hasWakeFlags && this.#wakeFlags.take(image.stateIndex)) {
        image.idlePasses = 0;
      }
      if (this.#turns.canSkip(i, image.idlePasses)) {
        continue;
      }
      if (image.isConnected(now)) {
        workCount += this.#workImage(image, now);
      } else {
        this.#releaseAt(i, image);
        workCount++;
      }
    }
    return workCount;
  }

  /** @param endpoint undefined if it was closed meanwhile. */
  add(spec: ReceiverImageSpec, endpoint: ReceiveChannelEndpoint | undefined): void {
    if (endpoint === undefined) {
      this.#refuse(spec);
      return;
    }
    this.#stopOlderOnes(spec, endpoint);
    try {
      const image = this.#create(spec, endpoint);
      this.#images.push(image);
      if (!endpoint.dispatcher.addImage(image)) {
        this.#releaseAt(this.#images.length - 1, image);
      }
    } catch (error) {
      endpoint.dispatcher.forgetSession(spec.streamId, spec.sessionId, 'INIT_IN_PROGRESS');
      this.#refuse(spec);
      this.#dependencies.outbox.onError(error);
    }
  }

  find(correlationId: number): ReceiverImage | undefined {
    return this.#images.find((image) => image.correlationId === correlationId);
  }

  /** Ends the cool-down of a session. Removes its old image first, if it is still there. */
  removeCoolDown(
    { endpointId, streamId, sessionId }: RemoveCoolDown,
    endpoint: ReceiveChannelEndpoint | undefined,
  ): void {
    const { now } = this.#dependencies.time;
    this.#releaseIf(
      (image) =>
        image.endpoint.endpointId === endpointId &&
        image.streamId === streamId &&
        image.sessionId === sessionId &&
        !image.isConnected(now),
    );
    endpoint?.dispatcher.forgetSession(streamId, sessionId, 'ON_COOL_DOWN');
  }

  onDestinationAdded(endpoint: ReceiveChannelEndpoint, transport: ReceiveTransport): void {
    for (const image of this.#images) {
      if (image.endpoint === endpoint) {
        image.addDestination(transport);
      }
    }
  }

  onDestinationRemoved(endpoint: ReceiveChannelEndpoint, transport: ReceiveTransport): void {
    for (const image of this.#images) {
      if (image.endpoint === endpoint) {
        image.removeDestination(transport.index);
      }
    }
  }

  /** Removes the images of an endpoint that is about to close. */
  onEndpointClosing(endpoint: ReceiveChannelEndpoint): void {
    this.#releaseIf((image) => image.endpoint === endpoint);
  }

  /** Releases all logs when the agent ends. */
  close(): void {
    for (const image of this.#images.splice(0)) {
      image.feedback.sendLastStatusMessage();
      image.release();
    }
  }

  /** Catches errors, so that a failing image does not affect others. */
  #workImage(image: ReceiverImage, now: CycleTime): number {
    try {
      return image.work(now);
    } catch (error) {
      this.#dependencies.outbox.onError(error, true);
      return 0;
    }
  }

  #create(spec: ReceiverImageSpec, endpoint: ReceiveChannelEndpoint): ReceiverImage {
    const offset = endpoint.channel.receiveTimestampOffset;
    const timestamp = offset === undefined ? undefined : new ReceiveTimestamp(this.#resources.clock, offset);
    return new ReceiverImage(createImageDependencies(spec, endpoint, this.#resources, this.#dependencies), timestamp);
  }

  /** Stops the status messages of older images of the same session, so that the publication gets them only from the newest. */
  #stopOlderOnes({ streamId, sessionId }: ReceiverImageSpec, endpoint: ReceiveChannelEndpoint): void {
    for (const image of this.#images) {
      if (image.endpoint === endpoint && image.streamId === streamId && image.sessionId === sessionId) {
        image.feedback.stopStatusMessages();
      }
    }
  }

  /** Reports an image that could not be added. */
  #refuse({ stateIndex, correlationId }: ReceiverImageSpec): void {
    const state = new SharedImageState(stateSlot(this.#resources.stateMemory, stateIndex));
    state.isDeactivated = true;
    this.#dependencies.outbox.send({ kind: 'image-released', correlationId });
  }

  #releaseIf(condition: (image: ReceiverImage) => boolean): void {
    for (let i = this.#images.length - 1; i >= 0; i--) {
      const image = this.#images[i];
      if (image !== undefined && condition(image)) {
        this.#releaseAt(i, image);
      }
    }
  }

  #releaseAt(index: number, image: ReceiverImage): void {
    this.#images.splice(index, 1);
    image.endpoint.dispatcher.removeImage(image);
    image.release();
    this.#dependencies.outbox.send({ kind: 'image-released', correlationId: image.correlationId });
  }
}

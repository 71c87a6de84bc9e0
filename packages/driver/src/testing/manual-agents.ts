// SPDX-License-Identifier: Apache-2.0
/**
 * Replaces the sender and the receiver in tests of the conductor. It records the conductor's commands, and responds to
 * them unless `respondsAutomatically` is false. A test can also send any command to the conductor through this object.
 */
import type { SocketAddress } from '@aeron/core/internal';
import type { ConductorCommand, ReceiverCommand, SenderCommand } from '../shared/agent-commands.ts';
import type { DriverQueues } from '../shared/driver-queues.ts';
import { SharedImageState } from '../shared/shared-image-state.ts';
import { SharedPublicationState } from '../shared/shared-publication-state.ts';
import { stateSlot } from '../shared/state-table.ts';

type Command = SenderCommand | ReceiverCommand;
type Kind = Command['kind'];
type CommandOfKind<K extends Kind> = Extract<Command, { readonly kind: K }>;

const FIRST_FREE_PORT = 30_000;

export class ManualAgents {
  /** All commands that the conductor has sent, oldest first. */
  readonly commands: Command[] = [];
  respondsAutomatically = true;
  readonly #queues: DriverQueues;
  readonly #stateMemory: SharedArrayBuffer;
  readonly #images = new Map<number, SharedImageState>();
  #nextPort = FIRST_FREE_PORT;

  constructor(queues: DriverQueues, stateMemory: SharedArrayBuffer) {
    this.#queues = queues;
    this.#stateMemory = stateMemory;
  }

  /** Runs one duty cycle in place of the sender and the receiver. @returns the amount of work done. */
  work(): number {
    const onSender = (command: SenderCommand): void => this.#onCommand(command);
    const onReceiver = (command: ReceiverCommand): void => this.#onCommand(command);
    const count =
      this.#queues.inbox('to-sender').drain(onSender, 1) + this.#queues.inbox('to-receiver').drain(onReceiver, 1);
    return this.respondsAutomatically ? count + this.#releaseImages() : count;
  }

  /** All commands of one kind so far. */
  of<K extends Kind>(kind: K): CommandOfKind<K>[] {
    return this.commands.filter((command): command is CommandOfKind<K> => command.kind === kind);
  }

  /** The last command of one kind. @throws Error if there was none. */
  last<K extends Kind>(kind: K): CommandOfKind<K> {
    const found = this.of(kind).at(-1);
    if (found === undefined) {
      throw new Error(`no such command: kind=${kind} seen=${this.commands.map((command) => command.kind)}`);
    }
    return found;
  }

  fromSender(event: ConductorCommand): void {
    this.#queues.proxy('from-sender').offer(event);
  }

  fromReceiver(event: ConductorCommand): void {
    this.#queues.proxy('from-receiver').offer(event);
  }

  publicationState(stateIndex: number): SharedPublicationState {
    return new SharedPublicationState(stateSlot(this.#stateMemory, stateIndex));
  }

  imageState(stateIndex: number): SharedImageState {
    return new SharedImageState(stateSlot(this.#stateMemory, stateIndex));
  }

  /** The images that the receiver has not released. */
  get images(): readonly SharedImageState[] {
    return [...this.#images.values()];
  }

  #onCommand(command: Command): void {
    this.commands.push(command);
    if (command.kind === 'add-image') {
      this.#images.set(command.image.correlationId, this.imageState(command.image.stateIndex));
    }
    if (this.respondsAutomatically) {
      this.#respond(command);
    }
  }

  #respond(command: Command): void {
    switch (command.kind) {
      case 'open-send-endpoint':
        this.fromSender(this.#endpointOpenedCommand(command.endpointId, -1, command.channel.localControl));
        break;
      case 'open-receive-endpoint':
        this.fromReceiver(this.#endpointOpenedCommand(command.endpointId, -1, command.channel.remoteData));
        break;
      case 'add-receive-destination':
        this.fromReceiver(
          this.#endpointOpenedCommand(command.endpointId, command.destinationId, command.channel.remoteData),
        );
        break;
      case 'add-send-destination':
      case 'remove-send-destination':
      case 'remove-send-destination-by-id':
        this.fromSender({ kind: 'send-destinations-changed' });
        break;
      case 'close-send-endpoint':
        this.fromSender({ kind: 'endpoint-closed', endpointId: command.endpointId });
        break;
      case 'close-receive-endpoint':
        this.fromReceiver({ kind: 'endpoint-closed', endpointId: command.endpointId });
        break;
      case 'remove-receive-destination': {
        const { endpointId, destinationId } = command;
        this.fromReceiver({ kind: 'destination-closed', endpointId, destinationId });
        break;
      }
      case 'remove-publication':
        this.fromSender({ kind: 'publication-released', registrationId: command.registrationId });
        break;
      default:
        break;
    }
  }

  #endpointOpenedCommand(
    endpointId: number,
    destinationId: number,
    { family, address, port }: SocketAddress,
  ): ConductorCommand {
    return {
      kind: 'endpoint-opened',
      endpointId,
      destinationId,
      localAddress: { family, address, port: port || this.#nextPort++ },
      socketSendBufferLength: 212_992,
      socketReceiveBufferLength: 212_992,
    };
  }

  #releaseImages(): number {
    let count = 0;
    for (const [correlationId, state] of this.#images) {
      if (state.isClosing) {
        this.#images.delete(correlationId);
        this.fromReceiver({ kind: 'image-released', correlationId });
        count++;
      }
    }
    return count;
  }
}

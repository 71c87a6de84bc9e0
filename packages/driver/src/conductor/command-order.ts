// SPDX-License-Identifier: Apache-2.0
/**
 * Decides which commands may overtake a command that waits for a name server. Each command has a footprint: the
 * resources that it changes or uses. Two commands keep their order if one changes a resource in the other's footprint.
 * See docs/internals/transport.md#the-conductor. Conductor only.
 */
import type { CommandName } from '@aeron/codecs/internal';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import type { EndpointRecord } from './endpoint-record.ts';
import { NetworkPublication } from './network-publication.ts';
import { hasHostName } from './steps.ts';

type Registries = Pick<ConductorDependencies, 'networkPublications' | 'publicationLinks' | 'subscriptionLinks'>;
type Side = 'send' | 'receive';

/** The fields that identify a command's target, copied out of the ring buffer. */
export interface CommandTarget {
  readonly name: CommandName;
  readonly clientId: number | undefined;
  readonly correlationId: number;
  /** The command's channel, or an empty string. */
  readonly channel: string;
  /** The publication or subscription that the command closes, or whose destinations it changes. */
  readonly resourceId: number | undefined;
  readonly destinationId: number | undefined;
}

/** The resources that a command changes or uses, as string keys. */
export interface Footprint {
  /** The client, registrations and endpoints that the command adds or closes. */
  readonly changes: readonly string[];
  /** The client, registrations and endpoints that must exist while the command runs. */
  readonly uses: readonly string[];
  /** The tags, UDP ports and addresses that the command acquires or releases. */
  readonly addresses: ReadonlySet<string>;
  readonly destination?: Destination;
}

interface Destination {
  readonly endpointId: number | undefined;
  readonly address: string;
  readonly usesHostName: boolean;
  readonly isRemoval: boolean;
}

interface MessageFields {
  readonly clientId?: number;
  readonly channel?: string;
  readonly registrationId?: number;
  readonly resourceRegistrationId?: number;
  readonly destinationRegistrationId?: number;
}

export function readCommandTarget(name: CommandName, correlationId: number, message: object): CommandTarget {
  const fields: MessageFields = message;
  const { clientId, channel = '', destinationRegistrationId: destinationId } = fields;
  const resourceId = fields.resourceRegistrationId ?? fields.registrationId;
  return { name, clientId, correlationId, channel, resourceId, destinationId };
}

/** Whether a command starts with a host name lookup. Removing a spy destination uses only its channel string. */
export function startsWithLookup({ name, channel }: CommandTarget): boolean {
  const isLocal =
    channel.startsWith('aeron:ipc') || (name === 'REMOVE_RCV_DESTINATION' && channel.startsWith('aeron-spy:'));
  return !isLocal && hasHostName(channel);
}

export function mustKeepOrder(a: Footprint, b: Footprint): boolean {
  return (
    a.changes.some((name) => b.changes.includes(name) || b.uses.includes(name)) ||
    a.uses.some((name) => b.changes.includes(name)) ||
    [...a.addresses].some((address) => b.addresses.has(address)) ||
    (a.destination !== undefined && b.destination !== undefined && mayOverlap(a.destination, b.destination))
  );
}

/**
 * Whether two commands may refer to the same destination. A destination can be added by its host name and removed by
 * its IP address, or the reverse.
 *
 * Two different host names are assumed to be different hosts, even if the UDP port is the same. Cluster members often
 * use the same port, and the lookup of a dead member's name must not delay the commands for the other members.
 */
function mayOverlap(a: Destination, b: Destination): boolean {
  const mayBeAlias =
    a.usesHostName !== b.usesHostName && a.isRemoval !== b.isRemoval && portOf(a.address) === portOf(b.address);
  return a.endpointId === b.endpointId && (a.address === b.address || mayBeAlias);
}

/** Computes a command's footprint. `earlierFootprints` holds the footprints of the deferred commands, oldest first. */
export function footprintOf(
  target: CommandTarget,
  earlierFootprints: readonly Footprint[],
  registries: Registries,
): Footprint {
  switch (target.name) {
    case 'ADD_PUBLICATION':
    case 'ADD_EXCLUSIVE_PUBLICATION':
      return footprintOfAdd(target, 'send');
    case 'ADD_SUBSCRIPTION':
      return footprintOfAdd(target, 'receive');
    case 'REMOVE_PUBLICATION':
    case 'REMOVE_SUBSCRIPTION':
      return footprintOfRemove(target, earlierFootprints, registries);
    case 'ADD_DESTINATION':
    case 'REMOVE_DESTINATION':
    case 'REMOVE_DESTINATION_BY_ID':
      return destinationFootprint(target, 'send', registries);
    case 'ADD_RCV_DESTINATION':
    case 'REMOVE_RCV_DESTINATION':
      return destinationFootprint(target, 'receive', registries);
    case 'CLIENT_CLOSE':
      return { changes: resourceKeys('client', target.clientId), uses: [], addresses: new Set() };
    default:
      return { changes: [], uses: [], addresses: new Set() };
  }
}

/** Whether a deferred command must still run after its client closes, as other clients or peers would notice it. */
export function outlivesClient({ name, clientId, resourceId }: CommandTarget, registries: Registries): boolean {
  const { publicationLinks, subscriptionLinks } = registries;
  const endpoint = endpointOf(resourceId, registries);
  // REMOVE_PUBLICATION must always run, because it can also revoke the publication, which subscribers would notice.
  if (name === 'REMOVE_PUBLICATION' || endpoint === undefined) {
    return publicationLinks.items.some((link) => link.registrationId === resourceId);
  }
  const linksUsingEndpoint = [
    ...subscriptionLinks.items.filter((link) => link.endpoint === endpoint),
    ...publicationLinks.items.filter(({ publication }) => sendEndpointOf(publication) === endpoint),
  ];
  return linksUsingEndpoint.some(({ client }) => client.clientId !== clientId);
}

function footprintOfAdd({ clientId, correlationId, channel }: CommandTarget, side: Side): Footprint {
  return {
    changes: resourceKeys('id', correlationId),
    uses: [
      ...resourceKeys('client', clientId),
      ...resourceKeys('id', readRawUriParameter(channel, 'response-correlation-id')),
    ],
    addresses: new Set(channelAddresses(channel, side)),
  };
}

/**
 * The footprint of removing a publication or subscription. Its `addresses` include all tags, UDP ports and addresses
 * that the resource holds now, and those that earlier waiting commands will add to the resource.
 */
function footprintOfRemove(
  { clientId, resourceId }: CommandTarget,
  earlierFootprints: readonly Footprint[],
  registries: Registries,
): Footprint {
  const footprint = {
    changes: [
      ...resourceKeys('id', resourceId),
      ...resourceKeys('endpoint', endpointOf(resourceId, registries)?.endpointId),
    ],
    uses: resourceKeys('client', clientId),
    addresses: new Set(addressesInUseBy(resourceId, registries)),
  };
  for (const other of earlierFootprints) {
    for (const address of mustKeepOrder(footprint, other) ? other.addresses : []) {
      footprint.addresses.add(address);
    }
  }
  return footprint;
}

/**
 * The footprint of adding or removing a destination. The publication or subscription is listed in `uses`, not in
 * `changes`, so that one unresolvable host name does not delay the commands for other destinations.
 */
function destinationFootprint(target: CommandTarget, side: Side, registries: Registries): Footprint {
  const { name, clientId, correlationId, channel, resourceId, destinationId } = target;
  const endpointId = endpointOf(resourceId, registries)?.endpointId;
  const address = readRawUriParameter(channel, 'endpoint') ?? channel;
  const isRemoval = name === 'REMOVE_DESTINATION' || name === 'REMOVE_RCV_DESTINATION';
  return {
    changes: resourceKeys('id', destinationId ?? correlationId),
    uses: [
      ...resourceKeys('client', clientId),
      ...resourceKeys('id', resourceId),
      ...resourceKeys('endpoint', endpointId),
    ],
    addresses: new Set(side === 'receive' ? channelAddresses(channel, side) : []),
    ...(channel === '' ? {} : { destination: { endpointId, address, usesHostName: hasHostName(channel), isRemoval } }),
  };
}

/**
 * Finds the endpoint for a registration id. A shared publication has two kinds of id. Clients change destinations by
 * the publication's original id, but remove the publication by the id of their own `PublicationLink`.
 */
function endpointOf(id: number | undefined, registries: Registries): EndpointRecord | undefined {
  const { networkPublications, publicationLinks, subscriptionLinks } = registries;
  return (
    subscriptionLinks.find((link) => link.registrationId === id && link.endpoint !== undefined)?.endpoint ??
    sendEndpointOf(publicationLinks.find((link) => link.registrationId === id)?.publication) ??
    networkPublications.find((publication) => publication.registrationId === id)?.endpoint
  );
}

function sendEndpointOf(publication: object | undefined): EndpointRecord | undefined {
  return publication instanceof NetworkPublication ? publication.endpoint : undefined;
}

function addressesInUseBy(id: number | undefined, { publicationLinks, subscriptionLinks }: Registries): string[] {
  const publication = publicationLinks.find((link) => link.registrationId === id)?.publication;
  if (publication !== undefined) {
    return [publication.channel, sendEndpointOf(publication)?.channel.uri ?? ''].flatMap((uri) =>
      channelAddresses(uri, 'send'),
    );
  }
  return subscriptionLinks.items
    .filter((link) => link.registrationId === id)
    .flatMap(({ channel, endpoint }) => {
      const sockets = endpoint === undefined ? [] : [endpoint, ...endpoint.destinations];
      return [channel, ...sockets.map((socket) => socket.channel.uri)];
    })
    .flatMap((uri) => channelAddresses(uri, 'receive'));
}

/**
 * Lists the tags, local UDP port and remote address that a channel occupies. A local socket is identified by its port
 * alone, because any host name might resolve to a local address.
 */
function channelAddresses(channel: string, side: Side): string[] {
  const tags = [
    ...(readRawUriParameter(channel, 'tags')?.split(',') ?? []),
    readRawUriParameter(channel, 'session-id')?.split('tag:')[1],
  ];
  const endpoint = readRawUriParameter(channel, 'endpoint');
  const isPublication = side === 'send' || channel.startsWith('aeron-spy:');
  const localAddress = isPublication
    ? (readRawUriParameter(channel, 'control') ?? readRawUriParameter(channel, 'interface'))
    : endpoint;
  return [
    ...resourceKeys('tag', ...tags),
    ...resourceKeys('port', portOf(localAddress ?? '')),
    ...resourceKeys('remote', isPublication ? endpoint : undefined),
  ];
}

/** Returns an address's port, or undefined if the port is missing or 0. */
function portOf(address: string): string | undefined {
  return /:0*([1-9]\d*)(\/\d+)?$/.exec(address)?.[1];
}

/** Reads a URI parameter without validating the channel. An invalid channel is reported when the command runs. */
function readRawUriParameter(channel: string, name: string): string | undefined {
  return new RegExp(`[?|]${name}=([^|]*)`).exec(channel)?.[1];
}

function resourceKeys(kind: string, ...values: readonly (string | number | undefined)[]): string[] {
  return values.flatMap((value) => (value === undefined || value === '' ? [] : [`${kind} ${value}`]));
}

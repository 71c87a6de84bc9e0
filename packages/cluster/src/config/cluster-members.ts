// SPDX-License-Identifier: Apache-2.0
/**
 * The members of a cluster as users write them:
 *
 *     0,host0:9002,host0:9003,host0:9004,host0:9005,host0:9001|1,host1:9102,…
 *
 * @source aeron-cluster/ClusterMember
 */
import { ConfigurationError } from '@aeron/core';

/** Each endpoint is `host:port`. */
export interface ClusterMember {
  readonly id: number;
  /** The endpoint to which clients send. */
  readonly ingressEndpoint: string;
  /** The endpoint to which other members send. */
  readonly consensusEndpoint: string;
  /** The endpoint to which the leader sends the log. */
  readonly logEndpoint: string;
  /** The endpoint to which the leader replays what this member has missed. Port 0 selects a free port. */
  readonly catchupEndpoint: string;
  /** The endpoint at which the archive accepts clients. */
  readonly archiveEndpoint: string;
  /** Control endpoint for responses of the archive; often empty. */
  readonly archiveResponseEndpoint: string;
  /** Control endpoint for egress; often empty. */
  readonly egressResponseEndpoint: string;
}

const FORMAT = 'id,ingress,consensus,log,catchup,archive[,archiveResponse[,egressResponse]]';
const MIN_PARTS = 6;
const MAX_PARTS = 8;
const ENDPOINT = /^(\[[0-9a-fA-F:.%]+\]|[^:,|\s]+):\d{1,5}$/;

/** @throws ConfigurationError that names the member and what is wrong with it. */
export function parseClusterMembers(text: string): readonly ClusterMember[] {
  const members = text
    .split('|')
    .filter((part) => part.trim() !== '')
    .map(parseMember);
  const ids = new Set(members.map(({ id }) => id));
  if (members.length === 0 || ids.size !== members.length) {
    const problem = members.length === 0 ? 'no members' : 'two members with the same id';
    throw new ConfigurationError(`${problem}: clusterMembers=${text}`);
  }
  return Object.freeze(members.sort((a, b) => a.id - b.id));
}

/** The inverse of `parseClusterMembers`. */
export function formatClusterMembers(members: readonly ClusterMember[]): string {
  return members
    .map((member) => {
      const { id, ingressEndpoint, consensusEndpoint, logEndpoint, catchupEndpoint, archiveEndpoint } = member;
      const optional = [member.archiveResponseEndpoint, member.egressResponseEndpoint];
      while (optional.at(-1) === '') {
        optional.pop();
      }
      return [
        id,
        ingressEndpoint,
        consensusEndpoint,
        logEndpoint,
        catchupEndpoint,
        archiveEndpoint,
        ...optional,
      ].join();
    })
    .join('|');
}

/** Formats the list by which clients find the leader: `0=host0:9002,1=host1:9102`. */
export function formatIngressEndpoints(members: readonly ClusterMember[]): string {
  return members.map(({ id, ingressEndpoint }) => `${id}=${ingressEndpoint}`).join();
}

function parseMember(text: string): ClusterMember {
  const [id = '', ...endpoints] = text.split(',').map((part) => part.trim());
  const isComplete = endpoints.length + 1 >= MIN_PARTS && endpoints.length + 1 <= MAX_PARTS;
  const wrong = endpoints.find((endpoint, i) => !(ENDPOINT.test(endpoint) || (endpoint === '' && i + 1 >= MIN_PARTS)));
  if (!/^\d+$/.test(id) || !isComplete || wrong !== undefined) {
    const problem = wrong === undefined ? `expected ${FORMAT}` : `not an endpoint of the form host:port: ${wrong}`;
    throw new ConfigurationError(`invalid member in clusterMembers: ${text}: ${problem}`);
  }
  const [ingress = '', consensus = '', log = '', catchup = '', archive = '', archiveResponse = '', egress = ''] =
    endpoints;
  return Object.freeze({
    id: Number(id),
    ingressEndpoint: ingress,
    consensusEndpoint: consensus,
    logEndpoint: log,
    catchupEndpoint: catchup,
    archiveEndpoint: archive,
    archiveResponseEndpoint: archiveResponse,
    egressResponseEndpoint: egress,
  });
}

// SPDX-License-Identifier: Apache-2.0
/**
 * Lets a debugger attach to the services of a development cluster. The thread of each service opens a separate
 * inspector. So every debugger reaches the service directly, and a breakpoint stops neither driver nor consensus
 * module.
 */
import { ConfigurationError, expectDebugger, PORT_MAX, resolveHost, withFields } from '@aeron/core/internal';
import { type HostAndPort, parseHostAndPort } from '@aeron/driver/internal';
import type { NodeSources } from './node-defaults.ts';

export const DEFAULT_INSPECT_ADDRESS = '127.0.0.1:9229';
/** In this environment variable, `aeron-cluster dev` gives a node the address for its first service, as JSON. */
export const INSPECT_VARIABLE = 'AERON_DEV_NODE_INSPECTOR';

const INSPECT_OPTION = /(^|\s)--inspect(-brk|-wait)?(=\S+)?(?=\s|$)/g;

/**
 * Parses the address of the first service.
 *
 * @param count the number of services in all nodes.
 * @throws ConfigurationError.
 */
export function inspectAddressOf(text: string, count: number): HostAndPort {
  const problem = `expected host:port with a port up to ${PORT_MAX + 1 - count}: --inspect-address ${text}`;
  let address: HostAndPort;
  try {
    address = parseHostAndPort(text);
  } catch (cause) {
    throw new ConfigurationError(problem, { cause });
  }
  if (address.host === '' || address.port + count - 1 > PORT_MAX) {
    throw new ConfigurationError(problem);
  }
  return address;
}

/** Port 0 is kept, because it selects any free port. */
export function offsetAddress(address: HostAndPort, distance: number): HostAndPort {
  return { ...address, port: address.port === 0 ? 0 : address.port + distance };
}

/**
 * Makes `node --inspect aeron-cluster dev` debug the services, since the launcher runs no user code. It closes the
 * inspector of this process, and returns its address, and the options and the environment without `--inspect`.
 */
export async function takeOverInspector(given: NodeSources['environment']) {
  const execArgv = process.execArgv.filter((option) => option.search(INSPECT_OPTION) < 0);
  const environment = { ...given, NODE_OPTIONS: given['NODE_OPTIONS']?.replace(INSPECT_OPTION, '') };
  if (execArgv.length === process.execArgv.length && environment.NODE_OPTIONS === given['NODE_OPTIONS']) {
    return { execArgv, environment, address: undefined };
  }
  const inspector = await import('node:inspector');
  const url = inspector.url();
  inspector.close();
  return { execArgv, environment, address: url === undefined ? DEFAULT_INSPECT_ADDRESS : new URL(url).host };
}

/** In the main thread of a node, makes `aeron.debug.timeout` apply if the services will accept a debugger. */
export function prepareInspectors(): void {
  if (process.env[INSPECT_VARIABLE] !== undefined) {
    expectDebugger();
  }
}

/**
 * In the thread of a service, opens its inspector if the launcher requested it. Node prints the address.
 *
 * @throws ConfigurationError if the address can't be used.
 */
export async function openInspector(serviceId: number): Promise<void> {
  const first = process.env[INSPECT_VARIABLE];
  if (first === undefined) {
    return;
  }
  const { host, port } = offsetAddress(JSON.parse(first), serviceId);
  const inspector = await import('node:inspector');
  inspector.open(port, await resolveHost(host));
  if (inspector.url() === undefined) {
    throw new ConfigurationError(
      withFields`the service cannot listen for a debugger: host=${host} port=${port}; choose another address with --inspect-address`,
    );
  }
  // Otherwise the thread would not exit until the debugger disconnects.
  process.once('exit', () => inspector.close());
}

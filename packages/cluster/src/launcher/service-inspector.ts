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
/** In this environment variable, `aeron-cluster dev` passes the debug address of a node's first service, as JSON. */
export const INSPECT_VARIABLE = 'AERON_DEV_NODE_INSPECTOR';

const INSPECT_OPTION = /(^|\s)--inspect(-brk|-wait)?(=\S+)?(?=\s|$)/g;

/**
 * Parses the first service's debug address. @param serviceCount the total number of services. @throws
 * ConfigurationError.
 */
export function inspectAddressOf(text: string, serviceCount: number): HostAndPort {
  const problem = `expected host:port with a port up to ${PORT_MAX + 1 - serviceCount}: --inspect-address ${text}`;
  let address: HostAndPort;
  try {
    address = parseHostAndPort(text);
  } catch (cause) {
    throw new ConfigurationError(problem, { cause });
  }
  if (address.host === '' || address.port + serviceCount - 1 > PORT_MAX) {
    throw new ConfigurationError(problem);
  }
  return address;
}

/** Adds `portOffset` to the port. Port 0, which selects any free port, is left unchanged. */
export function withPortOffset(address: HostAndPort, portOffset: number): HostAndPort {
  return { ...address, port: address.port === 0 ? 0 : address.port + portOffset };
}

/**
 * Redirects `node --inspect aeron-cluster dev` to the services, because the launcher runs no user code. Closes this
 * process's inspector. Returns its address, and copies of `execArgv` and the environment without `--inspect`.
 */
export async function takeOverInspector(parentEnv: NodeSources['environment']) {
  const execArgv = process.execArgv.filter((option) => option.search(INSPECT_OPTION) < 0);
  const environment = { ...parentEnv, NODE_OPTIONS: parentEnv['NODE_OPTIONS']?.replace(INSPECT_OPTION, '') };
  if (execArgv.length === process.execArgv.length && environment.NODE_OPTIONS === parentEnv['NODE_OPTIONS']) {
    return { execArgv, environment, address: undefined };
  }
  const inspector = await import('node:inspector');
  const url = inspector.url();
  inspector.close();
  return { execArgv, environment, address: url === undefined ? DEFAULT_INSPECT_ADDRESS : new URL(url).host };
}

/** Activates `aeron.debug.timeout` if the services will accept a debugger. Call it in the node's main thread. */
export function prepareInspectors(): void {
  if (process.env[INSPECT_VARIABLE] !== undefined) {
    expectDebugger();
  }
}

/** Opens the inspector of this service thread, if requested. @throws ConfigurationError for an unusable address. */
export async function openInspector(serviceId: number): Promise<void> {
  const baseAddress = process.env[INSPECT_VARIABLE];
  if (baseAddress === undefined) {
    return;
  }
  const { host, port } = withPortOffset(JSON.parse(baseAddress), serviceId);
  const inspector = await import('node:inspector');
  inspector.open(port, await resolveHost(host));
  if (inspector.url() === undefined) {
    throw new ConfigurationError(
      withFields`the service cannot listen for a debugger: host=${host} port=${port}; choose another address with --inspect-address`,
    );
  }
  // Close the inspector on exit, or the thread would wait for the debugger to disconnect.
  process.once('exit', () => inspector.close());
}

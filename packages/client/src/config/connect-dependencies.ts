// SPDX-License-Identifier: Apache-2.0
/** The options that the clients of archive and cluster have in common. */

import type { AgentInvoker, ErrorHandler, Platform } from '@aeron/core/internal';
import type { Aeron } from '../aeron.ts';
import type { CredentialsSupplier } from '../security/credentials-supplier.ts';

/** The options of a client of an archive or a cluster that are objects, not data. */
export interface ConnectDependencies {
  /** The Aeron client to use. It stays open when this client closes. If left out, this client connects its own. */
  readonly aeron?: Aeron | undefined;
  /** Proves to the server who this client is. Needed only if the server has an authenticator. */
  readonly credentialsSupplier?: CredentialsSupplier | undefined;
  /** Receives errors that no caller waits for. By default they are printed to standard error. */
  readonly errorHandler?: ErrorHandler | undefined;
  /** Invoked while the client waits: for a media driver or a server that this thread runs. */
  readonly agentInvoker?: Pick<AgentInvoker, 'invoke'> | undefined;
  /** Properties as read from a properties file. The environment takes precedence. */
  readonly properties?: Readonly<Record<string, string | undefined>> | undefined;
  /** Access to the operating system. By default that of `aeron`, or else Node. */
  readonly platform?: Platform | undefined;
}

// SPDX-License-Identifier: Apache-2.0
/** The ports of this thread, over Node and the operating system. */

import type { Platform } from '../ports.ts';
import { NodeClock } from './clock.ts';
import { NodeCryptography } from './crypto/node-cryptography.ts';
import { BatchTransport } from './datagram/batch/batch-transport.ts';
import { type ChooseTransportOptions, chooseTransport } from './datagram/choose-transport.ts';
import { NodeDiagnostics } from './diagnostics.ts';
import { nodeDoorbells } from './doorbells/node-doorbells.ts';
import type { FileAccess } from './file-access.ts';
import { NodeFiles } from './files.ts';
import { NodeHost } from './host.ts';
import { type ChooseMapperOptions, chooseMapper } from './mapping/choose-mapper.ts';
import { NodeNames } from './names.ts';
import { NodeScheduler } from './scheduler.ts';
import { NodeThreads } from './threads.ts';

/** Options of the ports. */
export interface NodePlatformOptions {
  /** Provider of mapped files; default `auto`. */
  readonly mapping?: ChooseMapperOptions;
  /** Transport of datagrams; default `dgram`, which works in every thread that returns to its event loop. */
  readonly datagrams?: ChooseTransportOptions;
  /** Who may use new files. By default only this user, except in a directory that was made for a group. */
  readonly fileAccess?: FileAccess;
}

/** @throws AeronError MAPPING if there is no provider of mapped files, or if the selected one can't be used. */
export function nodePlatform(options: NodePlatformOptions = {}): Platform {
  const datagrams = chooseTransport({ transport: 'dgram', ...options.datagrams });
  return {
    clock: new NodeClock(),
    files: new NodeFiles(options.fileAccess),
    mapper: chooseMapper(options.mapping, options.fileAccess),
    datagrams,
    doorbells: nodeDoorbells(datagrams instanceof BatchTransport ? datagrams.readiness : undefined, options.fileAccess),
    names: new NodeNames(),
    threads: new NodeThreads(),
    host: new NodeHost(),
    scheduler: new NodeScheduler(),
    diagnostics: new NodeDiagnostics(),
    cryptography: new NodeCryptography(),
  };
}

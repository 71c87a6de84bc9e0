// SPDX-License-Identifier: Apache-2.0
/**
 * Decides whether a member's archive accepts clients over UDP. The archive holds the log, and the cluster's
 * authenticator guards only the ingress. Without keys, the archive can't tell a member from a rejected client.
 */
import { archiveSettings } from '@aeron/archive/internal';
import { Aeron } from '@aeron/client';
import { CREATE_KEYS_ADVICE } from '@aeron/codecs/internal';
import { ConfigurationError, type Files, joinMessages, resolveSettings, withFields } from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../config/consensus-module-config.ts';
import { sessionSettings } from '../config/session-settings.ts';
import { storedMembers } from '../files/member-record.ts';
import { isSecure } from '../protocol/client-security.ts';
import { type NodeSources, withDefaults } from './node-defaults.ts';

const ARCHIVE_AUTHENTICATOR = 'aeron.archive.authenticator.supplier';
const NOT_GIVEN = '(not given)';

interface Member {
  readonly sources: NodeSources;
  readonly config: ConsensusModuleConfig;
  readonly files: Files;
  /** Whether the driver has keys. Undefined if the driver runs in another process. */
  readonly hasKeys: boolean | undefined;
}

/** @throws ConfigurationError if the port must stay closed, but other members need it. */
export async function mayOpenArchivePort({ sources, config, files, hasKeys }: Member): Promise<boolean> {
  const { authenticatorSupplier } = resolveSettings(sessionSettings, { properties: {}, environment: {} });
  const archive = resolveSettings(archiveSettings, withDefaults(sources, { [ARCHIVE_AUTHENTICATOR]: NOT_GIVEN }));
  if (
    config.authenticatorSupplier === authenticatorSupplier ||
    archive.authenticatorSupplier !== NOT_GIVEN ||
    !archive.controlChannelEnabled ||
    (hasKeys ?? (await externalDriverHasKeys(config)))
  ) {
    return true;
  }
  if (hasOtherMembers(config, files)) {
    throw new ConfigurationError(
      joinMessages([
        withFields`members with an authenticator need keys, because a rejected client could read the log from their archives: authenticator=${config.authenticatorSupplier}.`,
        `${CREATE_KEYS_ADVICE}. Java members cannot use keys. With those, set ${ARCHIVE_AUTHENTICATOR} to decide who may use the archive`,
      ]),
    );
  }
  return false;
}

async function externalDriverHasKeys({ aeronDirectoryName, driverTimeoutMs }: ConsensusModuleConfig): Promise<boolean> {
  await using aeron = await Aeron.connect({ aeronDirectoryName, driverTimeoutMs });
  return isSecure(aeron);
}

function hasOtherMembers({ clusterDirectoryName, members, join }: ConsensusModuleConfig, files: Files): boolean {
  try {
    return storedMembers(files, clusterDirectoryName).members.length > 1;
  } catch {
    // The directory is new or corrupt, so the settings decide.
    return members.length > 1 || join.length > 0;
  }
}

// SPDX-License-Identifier: Apache-2.0
/** The options of `ConsensusModule.launch`: the settings, plus options whose values are objects or functions. */
import {
  ALLOW_ALL,
  ALLOW_ALL_AUTHENTICATOR,
  type Authenticator,
  type AuthorisationService,
  DENY_ALL,
} from '@aeron/client/low-level';
import { clusterEvents, missingAgentWarnings } from '@aeron/codecs/internal';
import { CLUSTER_SCHEMA } from '@aeron/codecs/internal-cluster';
import { ConfigurationError, type ErrorHandler, type ServerDependencies } from '@aeron/core';
import {
  ComponentLogger,
  createConfigured,
  Expect,
  ExpectObject,
  ignoredSettingNotices,
  nodePlatform,
  type OptionKinds,
  type Platform,
  SERVER_DEPENDENCY_KINDS,
  splitOptions,
  standardLogger,
  type ThreadSharing,
  withFields,
} from '@aeron/core/internal';
import {
  type ConsensusModuleConfig,
  type ConsensusModuleSettingsOptions,
  consensusModuleSettings,
  resolveConsensusModuleConfig,
} from '../../config/consensus-module-config.ts';
import { type MemberPolicy, policyOf } from '../../config/member-policy.ts';
import { type AppVersionValidator, withAppVersionValidator } from '../../config/versions.ts';
import { type ClusterClock, checkClusterClock } from '../../state/supplied-clock.ts';
import type { ConsensusModuleExtension } from './consensus-module-extension.ts';

/** The options whose values are objects or functions, plus the threading mode. */
export interface ConsensusModuleDependencies extends ServerDependencies {
  /**
   * How the module runs in the calling thread. With `cooperative` (the default), it shares the thread's event loop.
   * With `owner`, it is faster but blocks the event loop. With `invoked`, it runs only when the application calls
   * `module.invoker.invoke()`.
   */
  readonly callingThread?: ThreadSharing | 'invoked';
  /** Decides which clients may connect. Replaces the setting `authenticatorSupplier`. */
  readonly authenticator?: Authenticator;
  /** Decides what clients may do. Replaces the setting `authorisationServiceSupplier`. */
  readonly authorisationService?: AuthorisationService;
  /** Supplies the timestamps of entries, and drives timer expiry. Replaces the setting `clusterClockSupplier`. */
  readonly clusterClock?: ClusterClock;
  /** Runs inside the module in place of services. Replaces the setting `extensionModule`. */
  readonly extension?: ConsensusModuleExtension;
  /** Decides which other versions of the application are accepted. Replaces the setting `appVersionValidatorModule`. */
  readonly appVersionValidator?: AppVersionValidator;
}

const DEPENDENCY_VALIDATORS: OptionKinds<ConsensusModuleDependencies> = {
  ...SERVER_DEPENDENCY_KINDS,
  callingThread: Expect.oneOf('cooperative', 'owner', 'invoked'),
  authenticator: ExpectObject.authenticator,
  authorisationService: ExpectObject.authorisationService,
  clusterClock: Expect.object('a cluster clock', 'time'),
  extension: Expect.object('an extension'),
  appVersionValidator: Expect.function,
};

/** All options of a consensus module. */
export type ConsensusModuleOptions = ConsensusModuleSettingsOptions & ConsensusModuleDependencies;

/** The resolved options. */
export interface ConsensusModulePlan {
  readonly config: ConsensusModuleConfig;
  readonly platform: Platform;
  readonly onError: ErrorHandler;
  readonly logger: ComponentLogger;
  readonly callingThread: ThreadSharing | 'invoked';
  readonly authenticator: Authenticator;
  readonly authorisationService: AuthorisationService;
  readonly policy: MemberPolicy;
  readonly suppliedClock: ClusterClock | undefined;
  readonly extension: ConsensusModuleExtension | undefined;
  readonly signal: AbortSignal | undefined;
}

const { BackupQuery, HeartbeatRequest, StandbySnapshot } = CLUSTER_SCHEMA.messages;
const BACKUP_ACTIONS: readonly number[] = [BackupQuery, HeartbeatRequest, StandbySnapshot].map(
  ({ templateId }) => templateId,
);
/** @source aeron-cluster/AllowBackupAndStandbyAuthorisationService */
const ALLOW_BACKUP_AND_STANDBY: AuthorisationService = {
  isAuthorised: (protocolId, actionId) => protocolId === CLUSTER_SCHEMA.id && BACKUP_ACTIONS.includes(actionId),
};

const AUTHENTICATORS: ReadonlyMap<string, Authenticator> = new Map([
  ['io.aeron.security.DefaultAuthenticatorSupplier', ALLOW_ALL_AUTHENTICATOR],
]);
const AUTHORISATION_SERVICES: ReadonlyMap<string, AuthorisationService> = new Map([
  ['ALLOW_BACKUP_AND_STANDBY', ALLOW_BACKUP_AND_STANDBY],
  ['ALLOW_ALL', ALLOW_ALL],
  ['DENY_ALL', DENY_ALL],
]);

/** Resolves the options. @throws ConfigurationError that lists all invalid settings. */
export async function planConsensusModule(options: ConsensusModuleOptions): Promise<ConsensusModulePlan> {
  const { settings } = splitOptions(options, consensusModuleSettings, DEPENDENCY_VALIDATORS);
  const {
    logger: target = standardLogger({ logLevel: 'info' }),
    callingThread = 'cooperative',
    authenticator,
    authorisationService,
    clusterClock,
    extension,
    appVersionValidator,
    properties = {},
    signal,
    platform = nodePlatform(),
    environment = platform.host.environment,
  } = options;
  const config = resolveConsensusModuleConfig({ options: settings, environment, properties }, platform);
  const logger = new ComponentLogger('consensus', target, platform.clock);
  for (const text of [
    ...ignoredSettingNotices(consensusModuleSettings, config),
    ...missingAgentWarnings(clusterEvents, { environment, properties }, platform),
  ]) {
    logger.log('SETTING_NOT_APPLIED', text);
  }
  const access = await resolveAccess(config, { authenticator, authorisationService });
  const suppliedClock = await resolveClock(config, clusterClock);
  const timeUnit = suppliedClock?.timeUnit ?? config.timeUnit;
  return {
    ...access,
    suppliedClock,
    config: await withAppVersionValidator({ ...config, timeUnit }, appVersionValidator),
    platform: options.platform ?? nodePlatform({ fileAccess: config.fileAccess }),
    logger,
    callingThread,
    signal,
    extension: await resolveExtension(config, extension),
    onError: logger.errorHandlerFor(options),
  };
}

async function resolveAccess(
  config: ConsensusModuleConfig,
  supplied: { authenticator: Authenticator | undefined; authorisationService: AuthorisationService | undefined },
): Promise<Pick<ConsensusModulePlan, 'authenticator' | 'authorisationService' | 'policy'>> {
  const { authenticatorSupplier, authorisationServiceSupplier } = config;
  const authenticator: Authenticator =
    supplied.authenticator ??
    AUTHENTICATORS.get(authenticatorSupplier) ??
    (await createConfigured('aeron.cluster.authenticator.supplier', authenticatorSupplier, 'createAuthenticator'));
  const authorisationService: AuthorisationService =
    supplied.authorisationService ??
    AUTHORISATION_SERVICES.get(authorisationServiceSupplier) ??
    (await createConfigured(
      'aeron.cluster.authorisation.service.supplier',
      authorisationServiceSupplier,
      'createAuthorisationService',
    ));
  const [authorisationName = 'custom'] =
    [...AUTHORISATION_SERVICES].find(([, each]) => each === authorisationService) ?? [];
  const hasAuthenticator = authenticator !== ALLOW_ALL_AUTHENTICATOR;
  return { authenticator, authorisationService, policy: policyOf({ ...config, hasAuthenticator, authorisationName }) };
}

async function resolveClock(
  { clusterClockSupplier }: ConsensusModuleConfig,
  supplied: ClusterClock | undefined,
): Promise<ClusterClock | undefined> {
  if (supplied === undefined && clusterClockSupplier === undefined) {
    return undefined;
  }
  const clock: ClusterClock =
    supplied ??
    (await createConfigured('aeron.cluster.clock.supplier', String(clusterClockSupplier), 'createClusterClock'));
  checkClusterClock(clock);
  return clock;
}

async function resolveExtension(
  { extensionModule, serviceCount }: ConsensusModuleConfig,
  supplied: ConsensusModuleExtension | undefined,
): Promise<ConsensusModuleExtension | undefined> {
  const hasExtension = supplied !== undefined || extensionModule !== undefined;
  if (hasExtension !== (serviceCount === 0)) {
    throw new ConfigurationError(
      withFields`a member must have either services or an extension, but not both: aeron.cluster.service.count=${serviceCount} hasExtension=${hasExtension}`,
    );
  }
  return supplied !== undefined || extensionModule === undefined
    ? supplied
    : createConfigured('aeron.cluster.consensus.module.extension', extensionModule, 'createExtension');
}

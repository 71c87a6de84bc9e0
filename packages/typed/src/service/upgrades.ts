// SPDX-License-Identifier: Apache-2.0
/**
 * Activates the versions of a service, and raises the feature level. Each member announces the next version and feature
 * level that its code can run. An upgrade starts when the announcements of all voters match.
 */

import type { ClientSession } from '@aeron/cluster';
import { requireFeatureLevel } from '@aeron/cluster/internal';
import {
  type Activate,
  type Announce,
  type Announcement,
  type FirstVersion,
  failure,
  type Outcome,
  type Rules,
} from '@aeron/service-protocol/internal';
import { identityOf } from '../machine/identity.ts';
import { claimServiceTopics } from '../topics/service/service-topics.ts';
import { configureEventsTopic } from '../topics/service/topic-commands.ts';
import { checkPermission } from './administration.ts';
import { Executor, type RequestDependencies } from './executor.ts';
import { respondToDeferredHellos } from './hellos.ts';
import type { RequestListener } from './request-listener.ts';
import { agreedFeatureLevel, announcedVersions, isAnnouncedByAllVoters, NO_VERSION, requireRules } from './versions.ts';

export class Upgrades {
  readonly #dependencies: RequestDependencies;
  readonly #listener: RequestListener;
  readonly #newestRules: Rules;
  readonly #finishLogEntry: () => void;
  #isMigrating = false;

  /**
   * @param newest the newest service version in this member's code.
   * @param endEntry finishes applying the log entry that started a migration. It is called when the migration ends.
   */
  constructor(dependencies: RequestDependencies, listener: RequestListener, newest: Rules, endEntry: () => void) {
    this.#dependencies = dependencies;
    this.#listener = listener;
    this.#newestRules = newest;
    this.#finishLogEntry = endEntry;
  }

  /** A migration runs in steps. The log entry that started it is not complete until it ends, so later entries wait. */
  get isMigrating(): boolean {
    return this.#isMigrating;
  }

  /** Each leader of a new cluster proposes the first service version. Only the first proposal in the log counts. */
  onFirstVersion(first: FirstVersion | undefined): void {
    const { cluster, state } = this.#dependencies;
    const { supportedLevels, scalars, tables } = state;
    if (first !== undefined && scalars.version === 0) {
      const { version, schemaHash, secret } = first;
      requireFeatureLevel(supportedLevels, first.featureLevel);
      scalars.featureLevel = first.featureLevel;
      const rules = requireRules(this.#newestRules, version, schemaHash, cluster);
      scalars.memberSecret = secret;
      scalars.heapBytes = first.heapBytes;
      scalars.diskBytes = first.diskBytes;
      scalars.reserveBytes = first.reserveBytes;
      tables.declare(rules.tables);
      this.#activateVersion(new Executor(this.#dependencies, rules), schemaHash);
      this.#listener.onSwitch(false);
    }
  }

  /** Handles a member's announcement of the service version and feature level that its code can run next. */
  onAnnounce(session: ClientSession, { announcement, secret }: Announce): void {
    const { memberId, fromVersion, version, needsActivation, featureLevel } = announcement;
    const { cluster, state } = this.#dependencies;
    const { announcements, scalars } = state;
    const isNewVersionAnnounced =
      fromVersion === scalars.version && version > Math.max(fromVersion, scalars.failedVersion);
    if (session.keyRole === 'replica') {
      return; // a standby also announces its version, but an upgrade does not wait for standbys
    }
    // Only members may announce. A forged version would stop all members, now and on every replay of the log.
    if (secret !== scalars.memberSecret || checkPermission(this.#dependencies, session, 'announce').code !== null) {
      const problem =
        secret === scalars.memberSecret
          ? 'it is not from a member'
          : 'its secret is wrong, so it may not be from a member';
      const details = `memberId=${memberId} clusterSessionId=${session.id} principal=${identityOf(session)}`;
      // Use `asQuery`, so that this report does not count as a failure of the log entry. Such a failure delays all
      // responses until the members agree on it, and any client could trigger this one.
      cluster.asQuery(() => cluster.reportFailure(`version announcement ignored: ${problem}: ${details}`));
    } else if (isNewVersionAnnounced || featureLevel > scalars.featureLevel) {
      const accepted = isNewVersionAnnounced ? announcement : { ...announcement, ...NO_VERSION, featureLevel };
      announcements.set(memberId, { sessionId: session.id, announcement: accepted });
      this.#raiseFeatureLevel(accepted);
      if (isNewVersionAnnounced && !needsActivation && isAnnouncedByAllVoters(announcement, announcedVersions(state))) {
        this.#upgrade(announcement, () => undefined);
      }
    } else {
      announcements.delete(memberId);
    }
  }

  /** Handles an operator's request to activate an announced version. */
  onActivate(session: ClientSession, { id, version }: Activate): void {
    const { replies, state } = this.#dependencies;
    const { scalars } = state;
    const respond = (outcome: Outcome): void => replies.respond(session, id, outcome);
    const permission = checkPermission(this.#dependencies, session, 'activate');
    const announced = announcedVersions(state).filter((each) => each.version === version);
    const agreed = announced.find((each) => isAnnouncedByAllVoters(each, announced));
    if (permission.code !== null || version === scalars.version) {
      respond(permission);
    } else if (version > 0 && version === scalars.failedVersion) {
      respond(failure('HANDLER_FAILED', `the migration to this service version failed: version=${version}`));
    } else if (agreed !== undefined) {
      this.#upgrade(agreed, respond);
    } else {
      const details = `version=${version} currentVersion=${scalars.version} readyMembers=${announced.map((each) => each.memberId)}`;
      respond(
        failure(
          'NOT_READY',
          `not all members have deployed this service version as the next one to activate: ${details}`,
        ),
      );
    }
  }

  #raiseFeatureLevel(latest: Announcement): void {
    const { announcements, supportedLevels, scalars } = this.#dependencies.state;
    const allAnnounced = Array.from(announcements.values(), ({ announcement }) => announcement);
    const level = agreedFeatureLevel(latest, allAnnounced);
    if (level > scalars.featureLevel && !scalars.isFeatureLevelHeld) {
      requireFeatureLevel(supportedLevels, level);
      scalars.featureLevel = level;
      configureEventsTopic(this.#dependencies);
      this.#dependencies.state.topics.onPermissionChange();
      this.#listener.onSwitch(true);
    }
  }

  #upgrade({ version, schemaHash }: Announcement, onEnd: (outcome: Outcome) => void): void {
    const { cluster, state } = this.#dependencies;
    const rules = requireRules(this.#newestRules, version, schemaHash, cluster);
    const executor = new Executor(this.#dependencies, rules, state.tables.copy());
    this.#isMigrating = true;
    cluster.continueEntry(this.#migrate(executor, schemaHash, onEnd));
  }

  *#migrate(executor: Executor, schemaHash: string, onEnd: (outcome: Outcome) => void): Generator<void> {
    const { announcements, scalars } = this.#dependencies.state;
    const { version } = executor.rules;
    const execution = yield* executor.migrate();
    announcements.clear();
    const consequence = `version ${version} will never be activated, nor any that builds on it; fix it, and give it a higher number. The migration failed`;
    if (this.#dependencies.replies.recordAnyError(execution, consequence)) {
      this.#activateVersion(executor, schemaHash);
    } else {
      scalars.failedVersion = version;
    }
    onEnd(execution.outcome);
    this.#listener.onSwitch(true);
    this.#isMigrating = false;
    this.#finishLogEntry();
  }

  #activateVersion(executor: Executor, schemaHash: string): void {
    const { scalars, topics } = this.#dependencies.state;
    this.#dependencies.executor = executor;
    scalars.version = executor.rules.version;
    scalars.schemaHash = schemaHash;
    configureEventsTopic(this.#dependencies);
    claimServiceTopics(topics, executor);
    respondToDeferredHellos(this.#dependencies);
    this.#listener.onChange();
  }
}

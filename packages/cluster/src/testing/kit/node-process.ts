// SPDX-License-Identifier: Apache-2.0
/** One run of a node, from its start to its end: the real driver, archive, consensus module and containers in a simulated process. */
import { Archive } from '@aeron/archive';
import { Aeron } from '@aeron/client';
import { type AgentInvoker, invokeServer, toError } from '@aeron/core/internal';
import type { SimulatedPlatform } from '@aeron/core/testing';
import { MediaDriver } from '@aeron/driver';
import { closeInReverse, type Part } from '../../launcher/start-parts.ts';
import { assembleModule } from '../../module/assemble-module.ts';
import { type ConsensusModuleWiring, planConsensusModule } from '../../module/consensus-module-options.ts';
import { assembleContainer } from '../../service/assemble-container.ts';
import type { ClusteredService } from '../../service/clustered-service.ts';
import { planContainer } from '../../service/container-options.ts';
import type { ServiceObserver } from '../../service/observe/service-observer.ts';
import type { Timeline } from './timeline.ts';

export type PartName = 'driver' | 'archive' | 'module' | 'service';

export interface NodeProcessPlan {
  readonly hostName: string;
  readonly properties: Readonly<Record<string, string>>;
  readonly services: readonly { readonly service: ClusteredService; readonly observer: ServiceObserver }[];
  readonly module: ConsensusModuleWiring | undefined;
  readonly onError: (error: Error) => void;
  /** The process ends by itself. */
  readonly onEnd: (failure: Error | undefined) => void;
}

export class NodeProcess {
  readonly paused = new Set<PartName>();
  /** Reads the counters. Undefined until the driver runs. */
  aeron: Aeron | undefined;
  readonly #timeline: Timeline;
  readonly #plan: NodeProcessPlan;
  readonly #platform: SimulatedPlatform;
  readonly #parts: Part[] = [];
  #isEnding = false;

  constructor(timeline: Timeline, plan: NodeProcessPlan) {
    this.#timeline = timeline;
    this.#plan = plan;
    this.#platform = timeline.world.platform(plan.hostName);
    this.#launch().catch((error) => this.#end(toError(error)));
  }

  get isAlive(): boolean {
    return this.#platform.process.isAlive;
  }

  kill(): void {
    this.#platform.crash();
  }

  /** Closes the parts in order. */
  async stop(): Promise<void> {
    if (!this.#isEnding && this.isAlive) {
      this.#isEnding = true;
      this.paused.clear();
      void closeInReverse(this.#parts).then(() => this.kill());
    }
    await this.#timeline.when(() => !this.isAlive);
  }

  async #launch(): Promise<void> {
    const { hostName, properties, services, onError: errorHandler } = this.#plan;
    const platform = this.#platform;
    const notice = (text: string): void => this.#timeline.note(`${hostName}: ${text}`);
    const common = { platform, properties, errorHandler, notice };
    const modulePlan = await planConsensusModule({ ...common, ...this.#plan.module });
    const { member, aeronDirectoryName, appVersionValidator } = modulePlan.config;
    this.#add('driver', await MediaDriver.launch({ ...common, threadingMode: 'INVOKER' }));
    const aeron = Aeron.connectNow({ platform, aeronDirectoryName, errorHandler, useConductorAgentInvoker: true });
    this.aeron = aeron;
    this.#schedule('driver', aeron.conductorAgentInvoker);
    const controlChannel = `aeron:udp?endpoint=${member.archiveEndpoint}`;
    this.#add('archive', await Archive.launch({ ...common, controlChannel, threadingMode: 'INVOKER' }));
    this.#add('module', invokeServer(await assembleModule(modulePlan)));
    for (const [serviceId, { service, observer }] of services.entries()) {
      const plan = await planContainer({
        ...common,
        service,
        serviceId,
        ...(appVersionValidator && { appVersionValidator }),
      });
      this.#add('service', invokeServer(await assembleContainer({ ...plan, observer })));
    }
  }

  #add(name: PartName, part: Part & { readonly invoker: AgentInvoker }): void {
    this.#platform.process.assertAlive();
    this.#parts.push(part);
    this.#schedule(name, part.invoker);
    part.closed.then(
      // When the cluster shuts down, the services end first. The module still has to tell the followers.
      () => name === 'service' || this.#end(undefined),
      (error) => this.#end(toError(error)),
    );
  }

  #schedule(name: PartName, invoker: Pick<AgentInvoker, 'invoke'> | undefined): void {
    const { duties } = this.#timeline;
    const duty = (): number => (this.paused.has(name) ? 0 : (invoker?.invoke() ?? 0));
    duties.add(duty);
    this.#platform.process.own(() => duties.delete(duty));
  }

  /** As in a real node, the first part that ends takes the others with it. */
  #end(failure: Error | undefined): void {
    if (!this.#isEnding && this.isAlive) {
      this.#plan.onEnd(failure);
      void this.stop();
    }
  }
}

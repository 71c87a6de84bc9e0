// SPDX-License-Identifier: Apache-2.0
/**
 * Entry point of the worker thread that runs a driver, so that the application's event loop can't delay the driver. In
 * SHARED mode, the thread runs all agents. In other modes, it runs only the conductor.
 */
import {
  ComponentLogger,
  nodePlatform,
  nodeThreadContext,
  preferArenas,
  serveServerThread,
} from '@aeron/core/internal';
import { platformOptions } from '../config/driver-config.ts';
import { type DriverThreadData, type DriverThreadMessage, startInCallingThread } from '../launch/start-driver.ts';
import { type DriverHooks, loadSuppliers } from '../shared/driver-suppliers.ts';

preferArenas();
void serveServerThread<DriverThreadData, DriverThreadMessage>(nodeThreadContext(), async (thread) => {
  const { config, socketBufferLimits } = thread.data;
  const platform = thread.platform(nodePlatform(platformOptions(config)));
  const hooks: DriverHooks = {
    onError: thread.onError,
    logger: new ComponentLogger('driver', thread.log.logger),
    onTerminationRequested: () => thread.post({ kind: 'termination-requested' }),
    validateTermination: () => config.terminationValidator === 'allow',
  };
  const suppliers = await loadSuppliers(config);
  const setup = { platform, config, hooks, socketBufferLimits, suppliers };
  return { server: await startInCallingThread(setup, 'owner'), info: platform.datagrams.name };
});

// SPDX-License-Identifier: Apache-2.0
/** Node.js module hooks for watch mode. They report the files that a service thread imports, and alter nothing. */
import type { LoadHook, ResolveHook } from 'node:module';
import { watchSink } from '@oxc-node/core/watch-report';

const reportToWatcher = watchSink();

export const resolve: ResolveHook = (specifier, context, next) => {
  // Report imports at resolution too, so that creating a missing file triggers a restart.
  if (/^\.\.?\//.test(specifier) && context.parentURL?.startsWith('file:')) {
    reportToWatcher?.({ 'watch:import': [new URL(specifier, context.parentURL).href] });
  }
  return next(specifier, context);
};

export const load: LoadHook = (url, context, next) => {
  if (url.startsWith('file:')) {
    reportToWatcher?.({ 'watch:import': [url] });
  }
  return next(url, context);
};

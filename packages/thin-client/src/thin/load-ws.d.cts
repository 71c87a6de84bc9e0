// SPDX-License-Identifier: Apache-2.0
export { WebSocket } from 'ws';
/** Returns the proxy URL that the environment variables specify for `url`, or ''. */
export function getProxyForUrl(url: string): string;
export function loadProxyAgent(): typeof import('https-proxy-agent').HttpsProxyAgent;

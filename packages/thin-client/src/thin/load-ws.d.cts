// SPDX-License-Identifier: Apache-2.0
export { WebSocket } from 'ws';
/** @returns the proxy that the environment names for this URL, or ''. */
export function getProxyForUrl(url: string): string;
export function loadProxyAgent(): typeof import('https-proxy-agent').HttpsProxyAgent;

// SPDX-License-Identifier: Apache-2.0
// For an import of `ws`, Node first scans its files for their exports. That costs more than loading the whole client.
// The build copies this file as it is.
exports.WebSocket = require('ws');
// The field `browser` of package.json keeps these two out of bundles for browsers.
exports.getProxyForUrl = (url) => require('proxy-from-env').getProxyForUrl(url);
exports.loadProxyAgent = () => require('https-proxy-agent').HttpsProxyAgent;

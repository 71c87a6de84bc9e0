// SPDX-License-Identifier: Apache-2.0
// For an import of `ws`, Node first scans its files for their exports. That costs more than loading the whole client.
// The build copies this file as it is.
exports.WebSocket = require('ws');

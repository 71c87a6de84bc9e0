// SPDX-License-Identifier: Apache-2.0
// Preloaded. Reports each use of koffi's loader by a worker thread that has reported that it is ready.
const { writeSync } = require('node:fs');
const Module = require('node:module');
const { parentPort } = require('node:worker_threads');

if (parentPort !== null) {
  let isReady = false;
  const { postMessage } = parentPort;
  parentPort.postMessage = (message) => {
    isReady ||= message.kind === 'ready';
    postMessage.call(parentPort, message);
  };
  const { require: load } = Module.prototype;
  Module.prototype.require = function (name) {
    if (isReady && name === 'koffi') {
      writeSync(2, `${new Error('a thread has bound a native call after its start').stack}\n`);
    }
    return load.call(this, name);
  };
}

// SPDX-License-Identifier: Apache-2.0
/**
 * Loads the modules of a test file. Jest's own runtime compiles all of them again for each file, and V8 then optimises
 * them again. That was more than half of the time of the tests (ADR 153). Here a worker loads the packages once. Tests
 * and their helpers are loaded for each file.
 */
const { AsyncLocalStorage } = require('node:async_hooks');
const { createRequire, isBuiltin } = require('node:module');
const { dirname, join, sep } = require('node:path');
const { fileURLToPath } = require('node:url');
const { compileFunction } = require('node:vm');
const { ModuleMocker } = require('jest-mock');

const PARAMETERS = ['module', 'exports', 'require', '__dirname', '__filename'];
const TRANSFORM_OPTIONS = { collectCoverage: false, collectCoverageFrom: [], supportsDynamicImport: false };
/** jest-circus keeps the state of a test file in globals with these symbols. */
const CIRCUS_GLOBALS = ['JEST_STATE_SYMBOL', 'EVENT_HANDLERS', 'TEST_TIMEOUT_SYMBOL'];

/**
 * Name mapping → path → module. The mapping of a project determines whether `@aeron/…` means the sources or the build.
 */
const sharedModules = new Map();
/** Path → path of its source map. */
const sourceMaps = new Map();

// jest-circus leaves an AsyncLocalStorage enabled for each file, and Node visits all of them for each promise. After
// hundreds of files, a worker would be many times slower.
const usedStorages = new Set();
const { run } = AsyncLocalStorage.prototype;
AsyncLocalStorage.prototype.run = function (...args) {
  usedStorages.add(this);
  return run.apply(this, args);
};

/** Has the members of jest-runtime that jest-runner and jest-circus use. */
class SharedRuntime {
  #config;
  #resolver;
  #transformer;
  #shared;
  #own = new Map();
  #mocker = new ModuleMocker(globalThis);

  constructor(config, resolver, transformer) {
    this.#config = config;
    this.#resolver = resolver;
    this.#transformer = transformer;
    const mapping = JSON.stringify(config.moduleNameMapper);
    this.#shared = sharedModules.get(mapping) ?? new Map();
    sharedModules.set(mapping, this.#shared);
    const mocker = this.#mocker;
    globalThis.jest = {
      fn: mocker.fn.bind(mocker),
      spyOn: mocker.spyOn.bind(mocker),
      restoreAllMocks: () => mocker.restoreAllMocks(),
      setTimeout: (timeoutMs) => {
        globalThis[Symbol.for('TEST_TIMEOUT_SYMBOL')] = timeoutMs;
      },
    };
  }

  /** Loads jest-circus, which must be reloaded for each file. */
  requireInternalModule(path) {
    delete require.cache[path];
    return createRequire(path)(path);
  }

  requireModule(path) {
    if (!path.endsWith('.ts')) {
      return require(path);
    }
    const isShared = path.startsWith(join(this.#config.rootDir, 'packages', sep)) && !path.endsWith('.test.ts');
    const modules = isShared ? this.#shared : this.#own;
    if (!modules.has(path)) {
      this.#load(path, modules);
    }
    return modules.get(path).exports;
  }

  #load(path, modules) {
    const { code, sourceMapPath } = this.#transformer.transform(path, TRANSFORM_OPTIONS);
    sourceMaps.set(path, sourceMapPath);
    const resolve = (name) =>
      name.startsWith('file:') // swc turns `import(url)` into `require(url)`
        ? fileURLToPath(name)
        : (this.#resolver.resolveStubModuleName(path, name) ?? createRequire(path).resolve(name));
    const load = (name) => (isBuiltin(name) ? require(name) : this.requireModule(resolve(name)));
    const module = { exports: {} };
    modules.set(path, module);
    try {
      const body = compileFunction(code, PARAMETERS, { filename: path });
      body(module, module.exports, Object.assign(load, { resolve }), dirname(path), path);
    } catch (error) {
      modules.delete(path);
      throw error;
    }
    module.exports = withoutGetters(module.exports);
  }

  /** A spy on a shared module must not reach the next file. */
  teardown() {
    this.#mocker.restoreAllMocks();
    this.#own.clear();
    for (const symbol of Object.getOwnPropertySymbols(globalThis)) {
      if (CIRCUS_GLOBALS.includes(symbol.description)) {
        delete globalThis[symbol];
      }
    }
  }

  getSourceMaps = () => sourceMaps;
  getAllCoverageInfoCopy = () => undefined;
  unstable_shouldLoadAsEsm = () => false;
  setGlobalsForRuntime = () => undefined;
  enterTestCode = () => undefined;
  leaveTestCode = () => undefined;
}

/**
 * swc exports through getters in a hash table, which hot code would search at each use. No module exports a variable
 * that changes.
 */
function withoutGetters(exports) {
  return Object.defineProperty({ ...exports }, '__esModule', { value: true });
}

/** Jest calls this with `new`. A file in Jest's sandbox also gets Jest's runtime. */
module.exports = function Runtime(config, environment, resolver, transformer, ...rest) {
  for (const storage of usedStorages) {
    storage.disable();
  }
  usedStorages.clear();
  return environment.isShared
    ? new SharedRuntime(config, resolver, transformer)
    : new (require('jest-runtime').default)(config, environment, resolver, transformer, ...rest);
};

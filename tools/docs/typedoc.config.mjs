// SPDX-License-Identifier: Apache-2.0
// Options with which `npm run docs` checks the API reference. It fails if a public export has no docstring, or a link
// is broken. typedoc.site.mjs extends them, and writes the pages.
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { OptionDefaults } from 'typedoc';
import { readPackages } from '../bootstrap/packages.cjs';
import { nameEntries } from './entry-names.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
const published = readPackages(root).filter(({ isPrivate }) => !isPrivate);

/** @type {Partial<import('typedoc').TypeDocOptions>} */
export default {
  entryPoints: published.flatMap(({ directory, publicEntryPoints }) =>
    publicEntryPoints.map((entryPoint) => join(root, directory, 'src', `${entryPoint}.ts`)),
  ),
  basePath: join(root, 'packages'),
  tsconfig: join(root, 'tools', 'docs', 'tsconfig.typedoc.json'), // omits the tests, which take long to parse
  skipErrorChecking: true, // `npm run check` checks the types
  readme: 'none',
  plugin: [nameEntries],
  emit: 'none',
  excludePrivate: true,
  excludeProtected: true,
  excludeInternal: true,
  disableSources: true,
  blockTags: [...OptionDefaults.blockTags, '@source', '@thread'],
  modifierTags: [...OptionDefaults.modifierTags, '@hot', '@cold'],
  excludeTags: ['@source', '@thread', '@hot', '@cold'],
  validation: { notExported: true, invalidLink: true, notDocumented: true, rewrittenLink: true },
  // A property is documented once, at its getter, because editors join the comments of getter and setter.
  requiredToBeDocumented: ['Class', 'Enum', 'Interface', 'TypeAlias', 'Variable', 'Function', 'Method', 'GetSignature'],
  packagesRequiringDocumentation: published.map(({ name }) => `@aeron/${name}`),
  treatWarningsAsErrors: true,
  treatValidationWarningsAsErrors: true,
};

// SPDX-License-Identifier: Apache-2.0
// Options with which `npm run site` writes the API reference to docs/api, as Markdown pages of the site.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import checks from './typedoc.config.mjs';

const docs = fileURLToPath(new URL('../../docs', import.meta.url));

export default {
  ...checks,
  name: 'API reference',
  emit: 'docs',
  out: join(docs, 'api'),
  plugin: [...checks.plugin, join(docs, 'node_modules', 'typedoc-plugin-markdown', 'dist', 'index.js')],
  // Omits what classes inherit from Node, such as the methods of EventEmitter.
  excludeExternals: true,
  entryFileName: 'index',
  navigationJson: join(docs, 'api', 'navigation.json'),
  hidePageHeader: true,
  // Links to members work with any rule for the anchors of headings.
  useHTMLAnchors: true,
  anchorPrefix: 'api-',
  // Escapes what Vue would take for a tag or an expression.
  sanitizeComments: true,
  useHTMLEncodedBrackets: true,
  indexFormat: 'table',
  parametersFormat: 'table',
  enumMembersFormat: 'table',
  typeDeclarationFormat: 'table',
  tableColumnSettings: { hideSources: true },
};

// SPDX-License-Identifier: Apache-2.0
/** Settings of aeron-view. */
import { integer, list, settingsTable, text } from '@aeron/core/internal';

export const viewSettings = settingsTable({
  port: integer({
    property: 'aeron.view.port',
    default: 0,
    min: 0,
    max: 65_535,
    doc: 'TCP port on which the web page is served, at 127.0.0.1 only. The value 0 picks a free port.',
  }),
  token: text({
    property: 'aeron.view.token',
    isBasic: true,
    check: (token) => (/^[\w-]{16,128}$/.test(token) ? undefined : 'expected 16 to 128 letters, digits, - or _'),
    doc: 'Secret token that must be in the URL to open the web page. By default, a new random token is generated at each startup.',
  }),
  connect: list({
    property: 'aeron.view.connect',
    doc: 'Also shows the data of aeron-view instances on other machines. List them as name=URL, separated by commas.',
  }),
});

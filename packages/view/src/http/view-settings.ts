// SPDX-License-Identifier: Apache-2.0
/** Settings of aeron-view. */
import { integer, list, settingsTable, text } from '@aeron/core/internal';

export const viewSettings = settingsTable({
  port: integer({
    property: 'aeron.view.port',
    default: 0,
    min: 0,
    max: 65_535,
    doc: 'TCP port on 127.0.0.1. 0 picks a free port.',
  }),
  token: text({
    property: 'aeron.view.token',
    isBasic: true,
    check: (token) => (/^[\w-]{16,128}$/.test(token) ? undefined : 'expected 16 to 128 letters, digits, - or _'),
    doc: 'The secret in the URL. Default: a new random token at each startup.',
  }),
  connect: list({
    property: 'aeron.view.connect',
    doc: 'aeron-view instances on other machines whose data to show as well: name=URL, separated by commas.',
  }),
});

// SPDX-License-Identifier: Apache-2.0
/** The setting for the permissions of new files. The driver, the archive and the cluster share it. */
import { choice } from './setting-kinds.ts';

export const fileAccessSetting = choice(['owner', 'group', 'umask'], {
  property: 'aeron.file.access',
  isBasic: true,
  default: 'owner',
  doc:
    'Permissions of new files and directories: `owner` (modes 600 and 700), `group` (660 and 2770), or `umask` (as the umask allows). ' +
    'Existing files and directories keep their modes.',
});

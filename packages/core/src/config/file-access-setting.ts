// SPDX-License-Identifier: Apache-2.0
/** The setting for the permissions of new files. The driver, the archive and the cluster share it. */
import { choice } from './setting-kinds.ts';

export const fileAccessSetting = choice(['owner', 'group', 'umask'], {
  property: 'aeron.file.access',
  isBasic: true,
  default: 'owner',
  doc:
    'Access to new files and directories: only this user (modes 600 and 700), also its group (660 and 2770), or as the umask allows. ' +
    'Existing files and directories keep their modes. For `aeronmd` without keys, the default is `umask`.',
});

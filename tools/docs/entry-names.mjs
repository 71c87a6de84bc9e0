// SPDX-License-Identifier: Apache-2.0
// A plugin of TypeDoc. It names each entry as users import it: `cluster/src/testing` becomes `@aeron/cluster/testing`.
import { Converter } from 'typedoc';

export function nameEntries({ converter }) {
  converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    for (const entry of project.children) {
      entry.name = `@aeron/${entry.name.replace('/src', '')}`;
    }
  });
}

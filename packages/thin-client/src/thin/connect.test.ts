// SPDX-License-Identifier: Apache-2.0
import { connect } from './connect.ts';

const url = 'http://localhost:1';

it.each([
  [undefined, 'requires a gateway URL'],
  [{ url: [] }, 'requires a gateway URL'],
  [{ url: 'localhost:9080' }, 'url=localhost:9080'],
  [{ url: [url, '127.0.0.1'] }, 'url=127.0.0.1'],
  [{ url: 'https://me:secret@a' }, /Use the token option: host=a$/],
  [{ url: [url, 'http://10.0.0.1'], token: 't' }, 'without TLS: host=10.0.0.1'],
  [{ url: 'ws://127.0.0.1.example.com', token: () => 't' }, 'without TLS'],
  [{ url, allowInsecureToken: 'false' }, 'allowInsecureToken must be of type boolean: allowInsecureToken="false"'],
  [{ url, members: ['a:9000'] }, 'unknown option: members='],
  [{ url, token: '' }, 'length=0'],
  [{ url, token: Promise.resolve('t') }, 'type=object'],
  [{ url, onConnectionChange: true }, 'must be of type function: onConnectionChange=true'],
  [{ url, connectTimeoutMs: 'soon' }, 'connectTimeoutMs=soon'],
])('connect rejects %j', (options, problem) => expect(connect(options as never)).rejects.toThrow(problem));

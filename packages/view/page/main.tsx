// SPDX-License-Identifier: Apache-2.0
/** The page. Text from files reaches the page only as text nodes and attribute values, never as markup. */
import { render } from 'preact';
import { App } from './app.tsx';

render(<App />, document.body);

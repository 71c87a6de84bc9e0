// SPDX-License-Identifier: Apache-2.0
/** Shows the balances and the latest events as they change, and makes transfers. */

export const PAGE = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Ledger</title>
<style>
  :root { color-scheme: light dark; }
  body { font: 16px system-ui; max-width: 44rem; margin: 2rem auto; padding: 0 1rem; }
  table { width: 100%; text-align: right; font-variant-numeric: tabular-nums; }
  tr > :first-child { text-align: left; }
  form { margin: 1rem 0; }
  ul { padding: 0; list-style: none; }
  input { width: 7rem; }
</style>
<h1>Ledger</h1>
<p id="offline" role="alert" hidden>There is no connection to this member, so the figures may be old.</p>
<table><thead><tr><th>account<th>balance<th>held</thead><tbody id="accounts"></tbody></table>
<form action="/accounts">
  <label>account <input name="account" required></label> <label>amount <input name="amount" required></label>
  <button>Open</button>
</form>
<form action="/transfers">
  <label>from <input name="from" required></label> <label>to <input name="to" required></label>
  <label>amount <input name="amount" required></label> <button>Transfer</button>
</form>
<output id="result"></output>
<h2>Events</h2>
<ul id="log"></ul>
<script type="module">
  const [accounts, result, log, offline] = ['accounts', 'result', 'log', 'offline'].map((id) => document.getElementById(id));
  const element = (name, ...children) => {
    const created = document.createElement(name);
    created.append(...children);
    return created;
  };
  const textOf = (data) => (typeof data === 'object' ? Object.entries(data).map((field) => field.join('=')).join(' ') : data);
  let isStale = true;
  async function refresh() {
    if (isStale) {
      isStale = false;
      try {
        const rows = await (await fetch('/accounts')).json();
        const cells = ({ account, balance, held }) => [account, balance, held].map((text) => element('td', text));
        accounts.replaceChildren(...rows.map((row) => element('tr', ...cells(row))));
      } catch {
        isStale = true;
      }
    }
    setTimeout(refresh, 200);
  }
  refresh();
  const events = new EventSource('/events?last=20');
  events.onerror = () => (offline.hidden = false);
  events.onopen = () => (isStale = offline.hidden = true);
  events.addEventListener('gap', () => location.reload());
  events.onmessage = (message) => {
    const { offset, name, data } = JSON.parse(message.data);
    log.prepend(element('li', [offset, name, textOf(data)].join(' ')));
    log.children[20]?.remove();
    isStale = true;
  };
  document.addEventListener('submit', async (event) => {
    event.preventDefault();
    const body = JSON.stringify(Object.fromEntries(new FormData(event.target)));
    result.value = 'waiting';
    try {
      const response = await fetch(event.target.action, { method: 'POST', body });
      const { code, data, message } = await response.json();
      result.value = response.ok ? 'done' : data === undefined ? message : 'rejected: ' + code + ' ' + textOf(data);
    } catch {
      result.value = 'There is no answer, so it may have happened or not. Check the events.';
    }
  });
</script>
</html>`;

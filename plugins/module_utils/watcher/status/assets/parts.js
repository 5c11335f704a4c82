// The parts that several views have.

// What the reader has typed and opened.
const choices = {filter: '', opened: new Set()};

function age(seconds) {
  for (const [unit, length] of [['days', 86400], ['h', 3600], ['min', 60]]) if (seconds >= 2 * length) return `${Math.floor(seconds / length)} ${unit}`;
  return `${Math.max(0, Math.floor(seconds))} s`;
}
function size(bytes) {
  if (bytes >= 2 ** 30) return `${+(bytes / 2 ** 30).toFixed(1)} GiB`;
  return bytes >= 2 ** 20 ? `${Math.round(bytes / 2 ** 20)} MiB` : `${Math.ceil(bytes / 1024)} KiB`;
}
// As "ringfleet history" counts data.
function dataSize(bytes) {
  const unit = Math.min(4, Math.floor(Math.log10(Math.max(1, bytes)) / 3)), number = bytes / 1000 ** unit;
  return `${number.toFixed(unit && number < 100 ? 1 : 0)} ${['bytes', 'KB', 'MB', 'GB', 'TB'][unit]}`;
}
const count = (number, word) => `${number} ${word}${number === 1 ? '' : 's'}`;
const cores = used => count(+used.toFixed(2), 'core');
const capitalised = text => text.charAt(0).toUpperCase() + text.slice(1);
const utc = at => `${new Date(at).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
const when = (at, now) => at ? make('time', {title: utc(at)}, now - at < 2000 ? 'just now' : `${age((now - at) / 1000)} ago`) : '';
const faint = (...content) => make('p', {class: 'faint'}, content);
const small = (...content) => make('small', {}, content);
const strong = (...content) => make('strong', {}, content);
const spread = (...content) => make('div', {class: 'spread'}, content);
const card = (...content) => make('div', {class: 'card'}, content);
const dot = tone => make('i', {class: `dot ${tone}`});
const pill = (tone, text) => make('span', {class: `pill ${tone}`}, text);
const section = (key, title, ...content) => make('section', {'data-key': key}, make('h2', {}, title), content);
const addressOf = name => `#/app/${encodeURIComponent(applicationOf(name))}`;
const sentence = workload => `It ${workload.text}`;
const link = (name, id) => name && make('a', {id, href: addressOf(name), 'data-key': name}, strong(name));
const meter = (tone, share) => make('div', {class: `meter ${tone}`}, make('i', {style: `width: ${Math.min(100, 100 * share).toFixed()}%`}));
const figures = pairs => make('dl', {class: 'figures'}, pairs.filter(Boolean).map(([name, value]) => make('div', {}, make('dt', {}, name), make('dd', {}, value))));
const outcome = word => pill({done: 'good', succeeded: 'good', passed: 'good', open: 'busy', committed: 'busy', running: 'busy', failed: 'bad', unhealthy: 'bad',
  cancelled: 'idle', cleared: 'idle'}[word] || 'warn', word);
const usage = report => report && `${cores(report.cpu_used)}, ${size(report.memory_used)}`;
const freshness = copy => copy.lag_ms === undefined ? `${age(copy.age_s)} old` : `${age(Math.max(1, Math.ceil(copy.lag_ms / 1000)))} behind`;

function heading(tone, title, text, beside) {
  const sign = {good: 'M5 12.5l4.5 4.5L19 7.5', busy: 'M5 12h14M13 6l6 6-6 6', idle: 'M9 6v12M15 6v12'}[tone] || 'M12 5v9M12 19v.1';
  return make('header', {class: tone}, make('svg', {viewBox: '0 0 24 24', 'aria-hidden': 'true'}, make('path', {d: sign})),
    make('div', {}, make('h1', {tabindex: -1}, title), faint(text)), beside);
}

// `columns`: {title: function from an item to its cell}. Empty columns are left out.
function table(items, columns, otherwise = 'None.') {
  if (!items.length) return faint(otherwise);
  const filled = Object.entries(columns).map(([title, cell]) => [title, items.map(cell)]).filter(([, cells]) => cells.some(isPresent));
  return make('table', {}, make('thead', {}, make('tr', {}, filled.map(([title]) => make('th', {scope: 'col'}, title)))),
    make('tbody', {}, items.map((item, row) => make('tr', {'data-key': item.id || item.name},
      filled.map(([title, cells]) => make('td', {'data-key': title, 'data-label': title}, cells[row]))))));
}

// A part that is closed at first. Its content is only built while it is open.
function fold(id, title, content, style = '') {
  const isOpen = choices.opened.has(id);
  return make('details', {id, class: style, open: isOpen}, make('summary', {}, title), isOpen && content());
}
const sheet = (title, items, content) => fold(title.toLowerCase(), `${title} (${items.length})`, () => content(items), 'card');
const firstOf = (id, items, most, content) => [content(items.slice(0, most)),
  items.length > most && fold(id, `${items.length - most} more`, () => content(items.slice(most)))];

// More rows continue the same table.
const longTable = (id, items, most, columns, otherwise) => [table(choices.opened.has(id) ? items : items.slice(0, most), columns, otherwise),
  items.length > most && fold(id, `${items.length - most} ${choices.opened.has(id) ? 'fewer' : 'more'}`, () => '')];

function command({purpose, line, where}) {
  return make('div', {class: 'command', 'data-key': line}, small(`${purpose} (${where})`),
    make('div', {}, make('code', {}, line.split(' ').map((word, at) => [at > 0 && ' ', make('span', {}, word)])), make('button', {type: 'button', 'aria-label': `Copy: ${line}`}, 'Copy')));
}

function problemWords(data, each) {
  return make('div', {class: 'words'}, make('div', {}, strong(capitalised(each.text)), faint(each.remedy), small(each.code, each.application && [' \u00b7 ', link(each.application)])),
    make('div', {class: 'commands'}, data.commands[each.key].map(command)));
}

// Each problem with those of `all` that follow from it. These are folded unless they have a remedy of their own.
function problemCards(data, problems, all) {
  const following = grouped(all, each => each.cause), hasRemedy = each => each.remedy || each.severity === 'critical' && data.commands[each.key].length > 1;
  const list = some => make('ul', {}, some.map(each => make('li', {'data-key': each.key}, problemWords(data, each))));
  return problems.map(each => {
    const shown = following(each.key).filter(hasRemedy).slice(0, 3), rest = following(each.key).filter(other => !shown.includes(other));
    return make('div', {class: `card problem ${each.severity === 'critical' ? 'bad' : 'warn'}`, 'data-key': each.key}, problemWords(data, each), list(shown),
      rest.length > 0 && fold(`after ${each.key}`, count(rest.length, shown.length ? 'more consequence' : 'consequence'), () => list(rest)));
  });
}
const problemSection = content => make('section', {'data-key': 'problems', 'aria-label': 'Problems'}, content);

const progress = each => [each.step, each.total_bytes && `${dataSize(each.done_bytes)} of ${dataSize(each.total_bytes)}`,
  each.waits_for && `waits for ${each.waits_for}`].filter(Boolean).join('; ');
const subjectOf = operation => ['drain', 'drill'].includes(operation.kind) ? strong(operation.subject) : link(operation.subject);
const titleOf = operation => strong(operation.move?.trigger === FAILOVER ? 'Failover' : capitalised(operation.kind), operation.subject && [' of ', subjectOf(operation)]);

function underWay(data, operations, notes) {
  const line = each => {
    if (each.text) return make('div', {class: 'card work busy', 'data-key': each.key}, make('p', {}, dot('busy'), capitalised(each.text)));
    const move = each.move;
    return make('div', {class: 'card work busy', 'data-key': each.id}, spread(make('p', {}, dot('busy'), titleOf(each),
      move && strong(`${move.source} \u2192 ${move.target || 'the best host'}`), make('span', {class: 'faint'}, progress(each))),
    each.began_at > 0 && small('began ', when(each.began_at, data.at))), each.total_bytes > 0 && meter('busy', each.done_bytes / each.total_bytes));
  };
  const all = [...operations.filter(each => each.outcome === 'open'), ...notes];
  return all.length > 0 && make('section', {'data-key': 'work', 'aria-label': 'Under way'}, firstOf('more work', all, 3, some => some.map(line)));
}

const operationTable = (operations, now) => longTable('older operations', operations, 50, {Operation: each => titleOf(each),
  Result: each => outcome(each.outcome), Host: each => each.host, Began: each => when(each.began_at, now),
  Took: each => each.began_at && each.ended_at ? age((each.ended_at - each.began_at) / 1000) : '', Details: each => each.message || progress(each)}, 'None lately.');

const jobTable = (jobs, now, otherwise) => table(jobs, {Job: each => strong(each.name), 'Last run': each => outcome(each.state), Host: each => each.host,
  Began: each => when(each.began_at, now), 'Exit status': each => each.exit_status, Every: each => each.every_s ? age(each.every_s) : '',
  Application: each => each.applications.length > 0 && each.applications.map(name => [link(name), ' '])}, otherwise);

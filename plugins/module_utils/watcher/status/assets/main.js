// Chooses the view by the address, refreshes it, and handles keys and clicks.

const REFRESH_MS = 2000, HIDDEN_MS = 30000, PATIENCE_MS = 20000, SILENT_MS = 5000;
const UNKNOWN = 'The present state is unknown.';
let model = modelOf(JSON.parse(document.getElementById('data').textContent));
let isLive = location.protocol.startsWith('http'), answeredAt = Date.now(), hasAnswered = false, failure = null, askedAt = 0, lastLoad = {}, toastTimer;

function fragment() {
  try {
    return decodeURIComponent(location.hash.slice(1));
  } catch {
    // A stray "%" names no application, and the view says so.
    return location.hash.slice(1);
  }
}
const openApplication = () => applicationOf(fragment().match(/^\/app\/(.+)/)?.[1] || '');

function navigation(isSilent) {
  const tab = (href, text, isCurrent) => make('a', {href, 'aria-current': isCurrent && 'page'}, text), isList = fragment().startsWith('/app');
  return [tab('#/', 'Fleet', !isList), tab('#/applications', 'Applications', isList),
    small(dot(isLive && !isSilent ? 'good' : 'idle'), `${!isLive ? 'Saved' : isSilent ? 'Last answer' : 'Live'} from ${model.data.status.host} \u00b7 ${utc(model.data.at)}`)];
}

function silence() {
  return make('p', {id: 'silence', role: 'alert'}, failure?.status === 403 ? 'The token is no longer valid. "ringfleet page" prints the new address.'
    : `No answer from ${model.data.status.host} (${failure?.message || 'still waiting'}). This is its last answer. Try the same page on another host.`);
}

function view(name) {
  if (!model.isKnown) return fleetView(model);
  if (!name) return fragment() === '/applications' ? listView(model) : fleetView(model);
  return applicationView(model, name, !isLive ? {notice: 'Only the live page shows the load.'} : lastLoad.name === name ? lastLoad : {notice: 'Asking its hosts.'});
}

function render() {
  const name = openApplication(), focused = document.activeElement, now = Date.now();
  const isSilent = isLive && (failure !== null && now - answeredAt > SILENT_MS || askedAt > 0 && now - askedAt >= SILENT_MS);
  document.title = `${isSilent || ['bad', 'warn'].includes(model.tone) ? '! ' : ''}ringfleet: ${name || (isSilent ? UNKNOWN : model.data.status.headline)}`;
  patch(document.querySelector('nav div'), make('div', {}, navigation(isSilent)));
  const wanted = make('main', {}, isSilent && silence(), view(name));
  if (isSilent) wanted.querySelector('header:not(.bad)')?.replaceWith(heading('warn', name || UNKNOWN, `What follows is from ${utc(model.data.at)}.`));
  patch(document.querySelector('main'), wanted);
  // The focus follows an application to its new host.
  if (document.activeElement !== focused) (focused.isConnected ? focused : document.getElementById(focused.id))?.focus({preventScroll: true});
}

async function ask(path, parameters = {}) {
  const query = new URLSearchParams({...Object.fromEntries(new URLSearchParams(location.search)), ...parameters});
  const answer = await fetch(`${path}?${query}`, {signal: AbortSignal.timeout(PATIENCE_MS)});
  if (!answer.ok) throw Object.assign(new Error(`HTTP ${answer.status}`), {status: answer.status});
  return answer.json();
}

async function refreshLoad() {
  const name = openApplication();
  if (!name || !isLive || document.hidden) return;
  const found = await ask('load.json', {name}).catch(error => lastLoad.name === name ? lastLoad : {name, notice: `The load cannot be read: ${error.message}`});
  if (name !== openApplication()) return;
  lastLoad = found;
  render();
}

async function refresh() {
  // A server that hangs gives no error.
  const late = setTimeout(render, SILENT_MS + 50);
  askedAt = Date.now();
  try {
    model = modelOf(await ask('fleet.json'));
    [answeredAt, hasAnswered, failure] = [Date.now(), true, null];
  } catch (error) {
    failure = error;
  }
  askedAt = 0;
  clearTimeout(late);
  // A saved page on a web server has no data beside it. But a proxy that has lost the host may answer 404 too.
  isLive = hasAnswered || failure?.status !== 404;
  render();
  await refreshLoad();
}

async function keepFresh() {
  try {
    // A tab in the background shows only its title.
    if (!document.hidden || Date.now() - answeredAt >= HIDDEN_MS) await refresh();
  } finally {
    setTimeout(keepFresh, isLive ? REFRESH_MS : HIDDEN_MS);
  }
}

// navigator.clipboard does not exist over plain HTTP.
function copy(button) {
  getSelection().selectAllChildren(button.previousSibling);
  const toast = document.getElementById('toast');
  toast.textContent = document.execCommand('copy') ? 'Copied' : 'The command is selected. Copy it with Ctrl-C.';
  button.focus();
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => toast.replaceChildren(), 3000);
}

// Shows the view of the address, as the reader has left it. An address such as "#events" opens that part.
function arrive(event) {
  choices.opened.add(fragment());
  render();
  const part = document.getElementById(fragment());
  if (event) {
    const left = history.state?.focus && document.getElementById(history.state.focus);
    (left || part?.querySelector('summary') || document.querySelector('h1')).focus({preventScroll: true});
    scrollTo(0, history.state?.top || 0);
  }
  if (!history.state) part?.scrollIntoView();
  refreshLoad();
}

addEventListener('hashchange', arrive);
addEventListener('click', event => {
  const target = event.target.closest('a, summary, button');
  if (target?.matches('a')) history.replaceState({top: scrollY, focus: target.id}, '');
  if (target?.matches('button')) copy(target);
  if (target?.matches('summary')) {
    event.preventDefault();
    if (!choices.opened.delete(target.parentNode.id)) choices.opened.add(target.parentNode.id);
    render();
  }
});
addEventListener('input', event => {
  if (event.target.id !== 'filter') return;
  choices.filter = event.target.value;
  render();
});
addEventListener('keydown', event => {
  const filter = document.getElementById('filter');
  if (event.key === 'Enter' && event.target === filter) {
    const found = model.workloads.filter(isWanted);
    if (new Set(found.map(each => each.application)).size === 1) {
      history.replaceState({top: scrollY, focus: filter.id}, '');
      location.hash = addressOf(found[0].name);
    }
  }
  if (event.key !== '/' || event.ctrlKey || event.metaKey || !filter || event.target === filter) return;
  event.preventDefault();
  filter.focus();
});
arrive();
if (isLive) setTimeout(keepFresh, REFRESH_MS);

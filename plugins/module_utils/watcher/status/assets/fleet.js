// The views of the whole fleet.

// Beyond these numbers, a host shows a square for each application, and a line only for those that need attention.
const MOST_HOSTS = 8, MOST_LINES = 10;
const NO_APPLICATIONS = 'No applications yet. Add the label ringfleet.managed=true to a container or Compose project.';

const matches = (...texts) => texts.join(' ').toLowerCase().includes(choices.filter.trim().toLowerCase());
const isWanted = each => matches(each.name, each.owner, each.image, each.state, ...each.notes, ...(each.report?.containers || []).map(container => container.name));

function filtered(title, ...content) {
  return make('section', {'data-key': title}, spread(make('h2', {}, title),
    make('input', {type: 'search', id: 'filter', placeholder: 'Filter (press /)', 'aria-label': 'Filter by application, container, host, image or state', value: choices.filter})), content);
}

function badge(each) {
  if (each.state === 'moving' && each.move_to) return pill('busy', each.move_to === each.owner ? 'starting here' : `moving to ${each.move_to} \u2192`);
  if (each.tone !== 'good') return pill(each.tone, each.state === 'running' ? 'has a problem' : each.state);
  if (each.locked_by) return pill('idle', 'locked');
  if (each.replicas) return pill('idle', count(each.replicas.healthy, 'replica'));
  const places = each.copies.filter(copy => copy.usable).map(copy => copy.host);
  if (places.length) return pill('copy', `copied to ${places.join(', ')}`);
  return each.cost?.lost_s === null ? pill('warn', 'no copy') : each.pinned.length > 0 && pill('idle', 'pinned');
}

function placed(each, id, style, mark) {
  return make('a', {id, class: `placed ${style}`, href: addressOf(each.name)}, dot(''), make('div', {}, strong(each.application), small(each.image)), mark);
}

function gauge(name, used, capacity, text) {
  const share = used / capacity;
  return capacity > 0 && make('div', {title: text}, spread(small(name), small(`${Math.round(100 * share)}%`, make('span', {class: 'capacity'}, ` of ${text}`))),
    meter(share > 0.8 ? 'warn' : 'busy', share));
}

function workloadsOn(host, isDense) {
  const lines = some => some.map(each => placed(each, `workload ${each.name}`, each.tone, badge(each))), all = host.workloads;
  const arriving = firstOf(`to ${host.name}`, host.arriving, 3,
    some => some.map(each => placed(each, `arriving ${each.name}`, 'busy arriving', pill('busy', `\u2192 arriving from ${each.owner}`))));
  if (all.length <= (isDense ? 3 : MOST_LINES)) return make('div', {}, lines(all), arriving);
  const urgent = all.filter(needsAttention).sort(byUrgency).slice(0, 3), rest = all.filter(each => !urgent.includes(each));
  // The keyboard and screen readers use the list instead.
  const square = each => make('a', {class: each.tone, href: addressOf(each.name), title: `${each.name}: ${each.state}`, tabindex: -1});
  return [make('div', {class: 'squares', 'data-key': 'squares', 'aria-hidden': 'true'}, all.map(square)),
    make('div', {}, lines(urgent), arriving, fold(`on ${host.name}`, count(rest.length, urgent.length ? 'more application' : 'application'), () => lines(rest)))];
}

function copiesOn(host, isDense) {
  const chips = () => make('div', {class: 'chips'}, host.copies.map(each => make('a',
    {class: `pill ${each.usable ? 'copy' : 'warn'}`, href: addressOf(each.name), title: each.reason, 'data-key': each.name},
    strong(each.name), ` \u00b7 ${each.usable ? freshness(each) : 'unusable'}`)));
  return host.copies.length > 0 && make('footer', {}, host.copies.length > (isDense ? 3 : MOST_LINES)
    ? fold(`copies on ${host.name}`, `${host.copies.length} standby copies`, chips) : [make('h4', {}, 'Standby copies on this host'), chips()]);
}

function hostCard(host, isDense) {
  const load = host.load;
  return make('article', {class: `card host ${host.tone}`, id: `host ${host.name}`}, spread(make('h3', {}, host.name, ' ', small(host.address)), pill(host.tone, host.state)),
    load && make('div', {class: 'gauges', 'data-key': 'load'}, gauge('CPU', load.cpu_used, load.cpu_capacity, cores(load.cpu_capacity)),
      gauge('RAM', load.memory_used, load.memory_capacity, size(load.memory_capacity))),
    host.notes.length > 0 && faint(host.notes.join('; ')), workloadsOn(host, isDense), copiesOn(host, isDense));
}

function hostCards(model) {
  const narrowed = host => ({...host, workloads: host.workloads.filter(isWanted), arriving: host.arriving.filter(isWanted), copies: host.copies.filter(each => matches(each.name))});
  const isNamed = host => matches(host.name, host.address, host.state);
  const rank = host => host.tone === 'bad' ? 0 : needsAttention(host) || host.workloads.some(each => each.tone === 'bad') ? 1 : 2;
  const hosts = model.hosts.map(host => isNamed(host) ? host : narrowed(host))
    .filter(host => isNamed(host) || host.workloads.length || host.arriving.length || host.copies.length);
  const isDense = hosts.length > MOST_HOSTS;
  if (isDense) hosts.sort((one, other) => rank(one) - rank(other));
  return filtered('Hosts', !model.workloads.length && faint(NO_APPLICATIONS),
    hosts.length ? make('div', {class: isDense ? 'grid dense' : 'grid'}, hosts.map(each => hostCard(each, isDense))) : faint('Nothing matches the filter.'));
}

function totals({hosts, applications, copied}) {
  return figures([['Hosts up', hosts.join(' of ')], ['Applications up', applications.join(' of ')], copied[1] > 0 && ['Data copied', copied.join(' of ')]]);
}

function fleetHeading(model) {
  const status = model.data.status;
  return heading(model.tone, status.headline, `${status.summary} ${status.drill.summary}`, model.isKnown && totals(model.data.totals));
}

function fleetProblems(data) {
  const all = data.status.problem_details, causes = all.filter(each => !each.cause), cards = some => problemCards(data, some, all);
  const risks = causes.filter(each => each.severity === 'risk');
  const present = causes.filter(each => each.severity !== 'risk').sort((one, other) => (other.severity === 'critical') - (one.severity === 'critical'));
  return [present.length > 0 && problemSection(firstOf('more problems', present, 4, cards)),
    risks.length > 0 && sheet('If another host fails', risks, some => [faint(data.status.remedy), firstOf('more risks', some, 50, cards)])];
}

function records(model) {
  const data = model.data, ago = at => when(at, data.at), Application = each => link(each.name), Host = each => each.host;
  const listed = (title, items, columns) => sheet(title, items, some => table(some, columns));
  return [sheet('Operations', model.operations, all => operationTable(all, data.at)),
    sheet('Jobs', model.jobs, some => jobTable(some, data.at)),
    listed('Moves', data.moves.moves, {Application, 'From, to': each => `${each.source} to ${each.target || 'the best host'}`, Result: each => outcome(each.outcome),
      Began: each => ago(each.steps[0]?.at), Notes: each => [each.waits_for, each.source_note, each.target_note].filter(Boolean).join('; ')}),
    listed('History', data.history, {Application, Since: each => ago(each.points.at(-1)?.taken_at),
      'Newest point': each => ago(each.points.find(point => point.has_data)?.taken_at), 'Last trial': each => each.trial && outcome(each.trial.outcome)}),
    listed('Ports', data.ports.ports, {Port: each => each.port, Application, Host, Connections: each => each.connections, 'Not answered here': each => each.problem}),
    listed('Copies of data', model.copies, {Application, Host, Age: freshness, Size: each => dataSize(each.size), Usable: each => each.usable ? 'yes' : `no: ${each.reason}`}),
    listed('Events', [...data.events.events].reverse(), {Time: each => ago(each.sent_at), Host, Event: each => each.kind, Application, Detail: each => each.detail}),
    listed('Decisions', data.decisions.decisions, {Time: each => ago(each.decided_at), Application: each => link(each.name) || each.host,
      Result: each => each.choice ? `to ${each.choice}` : 'stayed', Reason: each => each.reason})];
}

function fleetView(model) {
  const data = model.data;
  return [fleetHeading(model), fleetProblems(data), underWay(data, model.operations, data.status.under_way), model.isKnown && [hostCards(model), records(model)]];
}

function listView(model) {
  const columns = {Application: each => link(each.name, `listed ${each.name}`), Host: each => each.owner, State: each => pill(each.tone, each.state), Load: each => usage(each.report),
    'A failure would cost': each => each.cost?.text, Notes: each => [each.tone !== 'good' && sentence(each), ...each.notes].filter(Boolean).join('; ')};
  return [fleetHeading(model), filtered('Applications', card(longTable('more applications', model.workloads.filter(isWanted).sort(byUrgency), 100, columns,
    model.workloads.length ? 'Nothing matches the filter.' : NO_APPLICATIONS)))];
}

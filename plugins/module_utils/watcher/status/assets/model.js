// Joins the answers in fleet.json by application and by host. A workload is an application, or one of its replicas.

const TONES = ['bad', 'warn', 'busy', 'good', 'idle'];
// The trigger of such a move.
const FAILOVER = 'down';
const byUrgency = (one, other) => TONES.indexOf(one.tone) - TONES.indexOf(other.tone);
const byName = new Intl.Collator('en', {numeric: true}).compare;
const applicationOf = name => name.split('@')[0];
const own = (object, key) => object && Object.hasOwn(object, key) ? object[key] : undefined;
const needsAttention = each => !['good', 'idle'].includes(each.tone);

function workloadsOf(data, copies) {
  const named = items => grouped(items, each => each.name);
  const reports = named(data.load.hosts.flatMap(host => host.workloads)), costs = named(data.status.costs);
  const copiesOf = named(copies), problems = grouped(data.status.problem_details.filter(each => each.severity !== 'risk'), each => each.application);
  return data.workloads.workloads.filter(row => row.owner || row.move || row.missing).map(row => {
    const report = row.not_reporting ? undefined : reports(row.name).find(each => each.host === row.owner);
    const application = applicationOf(row.name), problem = problems(row.name)[0] || problems(application)[0];
    const replicas = own(data.workloads.replicas, application);
    const notes = [row.locked_by && `locked by ${row.locked_by} (${row.locked_for}) until ${utc(row.locked_until)}`, row.pinned.length && `cannot move: ${row.pinned.join('; ')}`,
      own(data.workloads.problems, row.name), replicas?.message].filter(Boolean);
    return {...row, application, report, state: row.shown_state, notes, replicas, tone: row.tone === 'good' && problem ? 'warn' : row.tone, cost: costs(row.name)[0], copies: copiesOf(row.name)};
  }).sort((one, other) => byName(one.name, other.name));
}

function hostOf(row, now) {
  const status = row.liveness.status, isAlive = status === 'alive';
  // The load of a silent host is that of its last heartbeat.
  const load = row.heartbeat.silent || status === 'down' ? null : row.load;
  const reason = row.state === 'down' ? `marked down ${age((now - row.since_at) / 1000)} ago` : row.liveness.reason;
  const notes = [...load?.overloaded || [], !isAlive && reason, row.lease.expired && 'its lease has expired',
    row.clock.skewed && `its clock is off by ${Math.abs(row.clock.ahead_s)} s`].filter(Boolean);
  const state = isAlive ? {normal: row.facts._witness ? 'witness' : 'up', leaving: 'draining'}[row.state] || row.state : status;
  const tone = !isAlive && !['in maintenance', 'not judged'].includes(status) ? 'bad' : !isAlive || notes.length || row.state !== 'normal' ? 'warn' : 'good';
  return {name: row.host, address: row.address, isAlive, load, notes, state, tone};
}

// Without the ring, the data has only the status, and `isKnown` is false.
function modelOf(data) {
  const status = data.status;
  if (!data.hosts) return {data, isKnown: false, tone: status.tone, operations: []};
  const hosts = data.hosts.hosts.filter(each => each.state !== 'left').map(each => hostOf(each, data.at)).sort((one, other) => byName(one.name, other.name));
  const lags = new Map(hosts.flatMap(host => Object.entries(host.load?.log_lag_ms || {})));
  const copies = data.copies.copies.map(each => ({...each, lag_ms: own(lags.get(each.name), each.host)}));
  const workloads = workloadsOf(data, copies), moves = grouped(data.moves.moves, each => each.id);
  const on = grouped(workloads, each => each.owner), copiesOn = grouped(copies, each => each.host);
  const arriving = grouped(workloads.filter(each => each.move && each.move_to !== each.owner), each => each.move_to);
  const troubles = grouped(status.problem_details.filter(each => !each.application && !each.cause && each.severity !== 'risk'), each => each.host);
  for (const host of hosts) if (host.tone === 'good' && troubles(host.name).length) Object.assign(host, {tone: 'warn', state: 'has a problem'});
  return {data, isKnown: true, workloads, copies, operations: data.operations.map(each => ({...each, move: moves(each.id)[0]})), jobs: data.jobs.jobs,
    tone: status.tone,
    hosts: hosts.map(each => ({...each, workloads: on(each.name), arriving: arriving(each.name), copies: copiesOn(each.name)}))};
}

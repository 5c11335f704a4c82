// The view of one application.

const MINUTE_MS = 60000, HOUR_MS = 3600000;
const LINE_TONES = ['busy', 'copy', 'good', 'warn', 'idle'];

function stateCard(workloads) {
  const first = workloads[0], containers = first.replicas ? [] : first.report?.containers || [];
  const state = each => each.status === 'running' && each.health !== 'none' ? each.health : each.status;
  const tone = each => ({running: 'good', healthy: 'good', starting: 'busy', unhealthy: 'bad', restarting: 'bad'})[state(each)] || 'idle';
  return card(make('h2', {}, first.replicas ? 'Replicas' : 'State'), containers.length
    ? table(containers, {Container: each => strong(each.name), State: each => pill(tone(each), state(each)), Load: usage, Restarts: each => each.restarts || ''})
    : table(workloads, {Host: each => strong(each.owner), State: each => pill(each.tone, each.state), Load: each => usage(each.report), Restarts: each => each.report?.restarts || ''}),
  faint(`Runs ${[...new Set(workloads.map(each => each.image))].join(' and ')}.`, first.ports.length > 0 && ` Publishes ${first.ports.join(', ')}.`),
  [...new Set(workloads.flatMap(each => each.notes))].map(note => faint(capitalised(note))),
  Object.entries(first.refused).map(([host, reasons]) => faint(`It could not start on ${host}: ${reasons.join('; ')}.`)));
}

function costCard(workloads) {
  const downtime = cost => cost.downtime_s ?? Number.MAX_VALUE, lost = seconds => seconds === null ? 'all data' : seconds ? age(seconds) : 'none';
  const cost = workloads.map(each => each.cost).filter(Boolean).sort((one, other) => downtime(other) - downtime(one))[0];
  const copies = make('div', {class: 'chips'}, workloads.flatMap(each => each.copies).map(each => pill(each.usable ? 'copy' : 'warn',
    `Copy on ${each.host} \u00b7 ${each.usable ? freshness(each) : each.reason}`)));
  return card(make('h2', {}, 'What a failure would cost'), cost ? [
    figures([['Lost writes', lost(cost.lost_s)], cost.files_lost_s !== cost.lost_s && ['Lost writes to files', lost(cost.files_lost_s)],
      ['Downtime', cost.downtime_s === null ? 'open-ended' : cost.downtime_s ? `about ${cost.downtime_s} s` : 'none']]),
    faint(`Losing ${cost.host} now would cost ${cost.text}.`)] : faint('There is no estimate in its present state.'), copies);
}

// Splits minutes where some are missing, so that a curve does not hide a gap.
function stretches(minutes) {
  const found = [];
  for (const each of minutes) {
    if (!found.length || each.at - found.at(-1).at(-1).at > MINUTE_MS) found.push([]);
    found.at(-1).push(each);
  }
  return found;
}

function chart(title, hosts, field, inWords, least, now) {
  const peak = Math.max(...hosts.flatMap(host => host.minutes.map(each => each[field]))), top = least * 2 ** Math.ceil(Math.log2(Math.max(1, peak / least)));
  const x = each => Math.max(0, Math.min(60, 60 - Math.floor((now - each.at) / MINUTE_MS))), toneAt = number => LINE_TONES[number % LINE_TONES.length];
  const curves = hosts.map((host, number) => stretches(host.minutes).map(minutes => {
    // "h0" makes a single minute visible.
    const curve = `M${minutes.map(each => `${x(each)} ${(100 - 100 * each[field] / top).toFixed(1)}`).join('L')}h0`;
    return [make('path', {class: `area ${toneAt(number)}`, d: `${curve}V100H${x(minutes[0])}Z`}), make('path', {class: `curve ${toneAt(number)}`, d: curve})];
  }));
  const legend = hosts.length > LINE_TONES.length ? small(count(hosts.length, 'host')) : hosts.map((host, number) => [pill(toneAt(number), host.host), ' ']);
  return make('div', {class: 'card chart'}, spread(make('h3', {}, title, ' ', small(`peak ${inWords(peak)}`)), make('span', {}, legend)), small(inWords(top)),
    make('svg', {viewBox: '0 0 60 100', preserveAspectRatio: 'none', role: 'img', 'aria-label': `${title} in the last hour: at most ${inWords(peak)}`},
      make('path', {class: 'rule', d: 'M0 0H60M0 50H60M0 100H60'}), curves), spread(small('1 h ago'), small('30 min ago'), small('now')));
}

// `load`: the answer of load.json, or a `notice` in its place.
function charts(load, now) {
  if (load.notice) return card(faint(load.notice));
  const hosts = load.hosts.map(host => ({...host, minutes: host.minutes.filter(each => now - each.at < HOUR_MS + MINUTE_MS)})).filter(host => host.minutes.length);
  return [hosts.length ? make('div', {class: 'grid'}, chart('CPU', hosts, 'cpu_used', cores, 0.25, now), chart('Memory', hosts, 'memory_used', size, 2 ** 24, now))
    : card(faint('No load is known.')), load.hosts.filter(each => each.error).map(each => faint(`Load from ${each.host} may be missing: ${each.error}`))];
}

const versionTone = point => point.why === 'removal' || point.is_other_branch ? 'idle' : ['', 'healthy'].includes(point.health) ? 'busy' : 'warn';

// From the oldest point to now. The scale is logarithmic, because most points are young.
function timeline(points, now) {
  const distance = at => Math.log1p(Math.max(0, now - at) / HOUR_MS), whole = Math.max(0.01, ...points.map(each => distance(each.taken_at)));
  const left = at => 100 - 100 * distance(at) / whole, title = each => `${each.id}, ${utc(each.taken_at)}, ${each.version_label}, ${each.why_text}`;
  const versions = points.filter(each => !each.has_data && !each.is_other_branch);
  return make('div', {class: 'timeline', role: 'img', 'aria-label': 'The versions and restore points of the table below, on a time line'},
    versions.map((each, number) => make('span', {class: `deployment ${versionTone(each)}`, title: title(each),
      style: `left: ${left(each.taken_at)}%; right: ${100 - left(versions[number - 1]?.taken_at ?? now)}%`}, each.why === 'removal' ? 'removed' : each.version_label)),
    points.filter(each => each.has_data).map(each => make('span', {class: 'point', title: title(each), style: `left: ${left(each.taken_at)}%`})),
    [0, 33, 67, 100].map(share => make('small', {style: `left: ${share}%; transform: translateX(-${share}%)`},
      share === 100 ? 'now' : `${age(Math.expm1(whole * (1 - share / 100)) * HOUR_MS / 1000)} ago`)));
}

function historyCard(past, now, isWhole) {
  if (!past) return card(faint(isWhole ? 'It has no versions or restore points.' : 'None are known, but not all hosts have listed theirs yet.'));
  const columns = {When: each => when(each.taken_at, now), What: each => each.has_data ? pill('copy', 'restore point') : pill(versionTone(each), 'version'),
    Images: each => each.version_label, Why: each => each.why_text, Size: each => each.has_data && dataSize(each.size), On: each => each.places.join(', '), Id: each => make('code', {}, each.id)};
  return card(timeline(past.points, now), longTable('older points', past.points, 5, columns),
    past.exact.map(each => faint(`--exact restores any second from ${utc(each.first_at)} to ${utc(each.last_at)}.`)),
    past.trial && faint('Last trial of a restore, ', when(past.trial.at, now), ': ', outcome(past.trial.outcome), ' ', past.trial.reason));
}

// `row`: that of an application that no host owns.
function applicationHeading(name, workloads, row) {
  if (!workloads.length) return heading('idle', name, row ? sentence(row) : 'The fleet does not manage it, and cannot tell whether it runs.');
  const worst = [...workloads].sort(byUrgency)[0];
  return heading(worst.tone, name, worst.replicas ? worst.replicas.message : sentence(worst));
}

function applicationView(model, name, load) {
  const data = model.data, isOwn = other => applicationOf(other) === name, all = data.status.problem_details;
  const workloads = model.workloads.filter(each => isOwn(each.name)), past = data.history.find(each => each.name === name);
  const operations = model.operations.filter(each => each.kind !== 'drain' && isOwn(each.subject)), jobs = model.jobs.filter(each => each.applications.includes(name));
  const its = all.filter(each => isOwn(each.application) || each.code.startsWith('job-') && jobs.some(job => job.name === each.subject)
    || !each.application && each.severity === 'critical' && workloads.some(workload => workload.owner === each.host));
  const problems = all.filter(each => its.includes(each) || its.some(other => other.cause === each.key));
  const row = data.workloads.workloads.find(each => each.name === name);
  if (!workloads.length && !row && !past && !problems.length && !operations.length) {
    return heading('idle', name, ['The fleet has no application of this name. ', make('a', {href: '#/applications'}, 'See all applications')]);
  }
  return [applicationHeading(name, workloads, row), problems.length > 0 && problemSection(problemCards(data, problems, [])),
    underWay(data, operations, data.status.under_way.filter(each => isOwn(each.application))),
    workloads.length > 0 && make('section', {class: 'grid', 'data-key': 'state'}, stateCard(workloads), costCard(workloads)),
    section('load', 'Load in the last hour', charts(load, data.at)), section('points', 'Versions and restore points', historyCard(past, data.at, data.is_history_whole)),
    section('operations', 'Operations', card(operationTable(operations, data.at))),
    section('jobs', 'Jobs', card(jobTable(jobs, data.at, ['No job has used its containers lately. ', make('a', {href: '#jobs'}, 'See all jobs')])))];
}

// Times, dialogs, tables, refreshing, streams, lists and charts. Templates ask for them with data attributes.
'use strict';

const REFRESH_MS = 5000;
const POLL_MS = 400;
const POINTER_REST_MS = 10000;
const MAX_SAVED_LISTS = 20;
const MAX_QUERY_CHARS = 13500;
const TOO_MANY_REQUESTS = 429;
const dialog = document.getElementById('dialog');
// An action's error stays until the next action. A refresh reports to its own element.
const problem = document.getElementById('problem');
const stale = document.getElementById('stale');

Object.assign(htmx.config, {
  allowEval: false,
  allowScriptTags: false,
  includeIndicatorStyles: false,
  attributesToSettle: [],
  defaultSettleDelay: 0,
  historyCacheSize: 0,
  refreshOnHistoryMiss: true,
  responseHandling: [{code: '.*', swap: true}],
});

function all(root, selector) {
  return [...(root.matches?.(selector) ? [root] : []), ...root.querySelectorAll(selector)];
}

function prepare(root) {
  all(root, 'time[datetime]').forEach(showLocalTime);
  all(root, '.alert p').forEach(showLocalTimesInMessage);
  all(root, '.command code').forEach(showLocalTimesInCommand);
  all(root, '[data-time]').forEach(explainTime);
  all(root, '[data-only-if]').forEach(showIfChosen);
  all(root, '.scroll').forEach(fitTable);
  all(root, '[data-chart]').forEach(drawChart);
  all(root, 'form[data-start]').forEach(form => {
    delete form.dataset.start;
    stream(form);
  });
}
htmx.onLoad(prepare);

function showIfChosen(field) {
  const [name, ...values] = field.dataset.onlyIf.split(' ');
  field.hidden = !values.includes(field.closest('form').elements[name].value);
}

document.addEventListener('change', event => {
  all(document, '[data-only-if]').forEach(showIfChosen);
  event.target.closest('[data-submit-on-change]')?.requestSubmit();
});

function showProblem(text, area = problem) {
  const alert = document.createElement('div');
  alert.className = 'alert bad';
  alert.textContent = text;
  area.replaceChildren(alert);
  if (area.closest('form.dialog')) alert.scrollIntoView({block: 'nearest'});
  return alert;
}

/** Where a request of this element reports its failure. A dialog has its own area. */
const problemAreaOf = element => element.closest('form')?.querySelector('[data-problem]') ?? problem;

document.addEventListener('htmx:beforeRequest', event => problemAreaOf(event.target).replaceChildren());

const UNREACHABLE = 'The broker cannot be reached. Check that it is running, then try again.';

document.addEventListener('htmx:sendError', event => showProblem(UNREACHABLE, problemAreaOf(event.target)));

// A failed request replaces nothing, so a form keeps its text. A dialog that fails to open shows
// the console's error in its place.
document.addEventListener('htmx:beforeOnLoad', event => {
  const {xhr} = event.detail;
  const area = problemAreaOf(event.target);
  const swap = xhr.getResponseHeader('HX-Reswap');
  if (xhr.status < 400 || swap === 'innerHTML') return;
  event.preventDefault();
  if (swap) {
    showProblem(parse(xhr.responseText).body.textContent, area);
  } else if (!xhr.getResponseHeader('HX-Refresh')) {
    showProblem(`The request failed with status ${xhr.status}. Check the broker and any proxy before it, then try again.`, area);
  } else if (area === problem) {
    location.reload();
  } else {
    showProblem('Your session has ended. Log in, then return to this tab and try again.', area)
      .append(Object.assign(document.createElement('a'), {href: '/ui/login', target: '_blank', textContent: 'Log in'}));
  }
});

// The HTTP port refuses a request line of more than 14 KiB with a blank page.
document.addEventListener('submit', event => {
  const form = event.target;
  if (form.matches('[method=get]') && String(new URLSearchParams(new FormData(form))).length > MAX_QUERY_CHARS) {
    event.preventDefault();
    showProblem('The search is too long. Shorten it, and try again.');
  }
});

// Times

/** Such as 2026-01-31 13:00:00.000+01:00. With its zone, a copy means the same instant everywhere. */
function localTime(time) {
  const offsetMs = Math.round(-time.getTimezoneOffset()) * 60000;
  const zone = (offsetMs < 0 ? '-' : '+') + new Date(Math.abs(offsetMs)).toISOString().slice(11, 16);
  return new Date(+time + offsetMs).toISOString().replace('T', ' ').replace('Z', offsetMs ? zone : 'Z');
}

const zoneOf = text => text.match(/(Z|[+-]\d\d:\d\d)$/)?.[0];

function showLocalTime(element) {
  const time = new Date(element.dateTime);
  if (!isNaN(time)) {
    const [seconds, rest] = localTime(time).split(/(?=\.)/);
    element.replaceChildren(seconds, Object.assign(document.createElement('small'), {textContent: rest}));
  }
}

// The broker writes UTC. The words before a time tell it from a name that looks like one.
const UTC_TIME = /\d{4}-\d\d-\d\dT[\d:.]{8,}Z/.source;
const TIME_IN_MESSAGE = new RegExp(`(?<=\\s(?:as of|point of|at|since|from|before|after|until) )${UTC_TIME}`, 'g');
const TIME_IN_COMMAND = new RegExp(`(?<= --(?:at|to-time) '?)${UTC_TIME}`, 'g');

function replaceTimes(element, pattern, format) {
  for (const node of [...element.childNodes].filter(node => node instanceof Text)) {
    node.data = node.data.replace(pattern, text => (isNaN(Date.parse(text)) ? text : format(new Date(text))));
  }
}

const showLocalTimesInMessage = element => replaceTimes(element, TIME_IN_MESSAGE, localTime);
const showLocalTimesInCommand = element => replaceTimes(element, TIME_IN_COMMAND, time => localTime(time).replace(' ', 'T'));

const DATE_TIME = /^(\d{4}-\d\d-\d\d)(?:[T\s]+(\d\d:\d\d(?::\d\d(?:\.\d+)?)?))?\s*(?:([+-]\d\d):?(\d\d))?\s*(Z|UTC)?$/i;

/** Whether the local clocks never show this time, as when daylight saving time begins. */
function isSkippedTime(text) {
  const [, date, clock, hours, , utc] = text.match(DATE_TIME) ?? [];
  const local = new Date(`${date}T${clock}`);
  return !hours && !utc && !isNaN(local) && !localTime(local).startsWith(`${date} ${clock.slice(0, 5)}`);
}

/** Returns RFC 3339 for a date or a Unix time. The broker reads a duration and refuses the rest. */
function completeTime(text) {
  const [, unixSeconds, unixMs] = text.match(/^(\d{10})(?:(\d{3})(?:\s*ms)?)?$/) ?? [];
  if (unixSeconds) return localTime(new Date(Number(unixSeconds + (unixMs ?? '000'))));
  if (isSkippedTime(text)) return text;
  const [, date, clock = '00:00', hours, minutes, utc] = text.match(DATE_TIME) ?? [];
  const local = new Date(`${date}T${clock}`);
  if (isNaN(local)) return text.replace(/\s+ago$/, '');
  return `${date} ${clock}` + (hours ? `${hours}:${minutes}` : utc ? 'Z' : zoneOf(localTime(local)));
}

function timeOf(input) {
  const text = completeTime(input.value.trim());
  return zoneOf(text) && !isNaN(Date.parse(text.replace(' ', 'T'))) ? new Date(text.replace(' ', 'T')) : undefined;
}

/** Translates a time in another zone, so that a mistaken Z is noticed. */
function explainTime(input) {
  const time = timeOf(input);
  const foreign = time && zoneOf(localTime(time)) !== zoneOf(completeTime(input.value.trim()));
  input.closest('.field').querySelector('[data-local-time]').textContent = foreign ? 'Local time: ' + localTime(time)
    : isSkippedTime(input.value.trim()) ? 'This time does not exist in your time zone.' : '';
}

function pickTime(button) {
  const [input, picker] = button.parentElement.querySelectorAll('input');
  picker.value = localTime(timeOf(input) ?? new Date()).slice(0, 19);
  picker.oninput = () => {
    input.value = completeTime(picker.value);
    explainTime(input);
  };
  picker.showPicker();
}

document.addEventListener('input', event => all(event.target, '[data-time]').forEach(explainTime));

/** By field name, what a dialog's later steps lack: passwords, and times as they were typed. */
const typed = new Map();
const KEPT_FIELDS = 'form.dialog :is([type=password], [data-time])';

// It captures, so that it runs before htmx reads the form.
document.addEventListener('submit', event => {
  all(event.target, KEPT_FIELDS).forEach(input => typed.set(input.name, input.value));
  all(event.target, '[data-time]').forEach(input => (input.value = completeTime(input.value.trim())));
}, true);

// Dialogs and keys

document.addEventListener('htmx:afterSwap', ({target}) => {
  if (target === dialog && !dialog.open) {
    typed.clear();
    dialog.showModal();
  }
  if (target.matches('dialog, form.dialog')) {
    all(target, KEPT_FIELDS).forEach(input => (input.value = typed.get(input.name) ?? input.value));
    const first = selector => target.querySelector(selector);
    (first('[autofocus]') ?? first('input:not([type=hidden]), select, textarea, .end .button')).focus();
  }
});

// Esc would hide a running change and its result. Browsers let a page cancel only the first Esc.
const isRunning = () => dialog.querySelector('form[aria-busy]');
dialog?.addEventListener('cancel', event => isRunning() && event.preventDefault());
dialog?.addEventListener('close', () => isRunning() && dialog.showModal());

document.addEventListener('click', event => {
  const target = event.target.closest('[data-close], [data-copy], [data-menu], [data-pick], [data-stop]');
  if (target?.matches('dialog [data-close]')) {
    event.preventDefault();
    dialog.close();
  } else if (target?.matches('[data-copy]')) {
    copy(target);
  } else if (target?.matches('[data-menu]')) {
    target.setAttribute('aria-expanded', target.getAttribute('aria-expanded') === 'false');
  } else if (target?.matches('[data-pick]')) {
    pickTime(target);
  } else if (target?.matches('[data-stop]')) {
    streams.get(target.closest('form'))?.abort();
  }
});

/** Copies the button's data-copy, or else the text beside it. */
function copy(button) {
  const source = button.closest('[data-copyable]').querySelector('pre');
  const put = event => {
    event.preventDefault();
    event.clipboardData.setData('text/plain', button.dataset.copy || source.textContent);
    button.textContent = 'Copied';
    setTimeout(() => (button.textContent = 'Copy'), 2000);
  };
  // Unlike navigator.clipboard, this also works over plain HTTP. Safari needs the selection.
  getSelection().selectAllChildren(source);
  document.addEventListener('copy', put);
  if (document.execCommand('copy')) getSelection().removeAllRanges();
  document.removeEventListener('copy', put);
}

document.addEventListener('keydown', event => {
  const filter = document.querySelector('main input[type=search]');
  if (event.key === '/' && filter && !dialog.open && !event.target.matches('input, textarea, select')) {
    event.preventDefault();
    filter.select();
    filter.focus();
  }
});

// Returning to a list

// The query of a page holds its filter, sort and columns. The tab's storage keeps the last query of
// each path, for the way back after an action or by a breadcrumb.

function savedQueries() {
  try {
    return JSON.parse(sessionStorage.getItem('queries')) ?? {};
  } catch {
    return {};
  }
}

function saveQuery() {
  try {
    sessionStorage.setItem('queries', JSON.stringify({...savedQueries(), [location.pathname]: location.search || undefined}));
  } catch {
    // The browser forbids storage, so only the current page keeps its query.
  }
}

/** Adds the query that the page had last, unless that was about something else, such as another group. */
function asLastSeen(href) {
  const {pathname, searchParams} = new URL(href, location.href);
  const query = pathname === location.pathname ? location.search : savedQueries()[pathname];
  const last = new URLSearchParams(query);
  return query && [...searchParams].every(([name, value]) => last.get(name) === value) ? pathname + query : href;
}

document.addEventListener('htmx:beforeOnLoad', event => {
  const target = event.detail.xhr.getResponseHeader('HX-Redirect');
  if (target) {
    event.preventDefault();
    event.detail.keepIndicators = true;
    location.assign(asLastSeen(target));
  }
});

document.addEventListener('click', event => {
  const link = event.target.closest('.parent a, [data-back]');
  if (link && link.pathname !== location.pathname) link.href = asLastSeen(link.href);
});

// Tables

const narrowWindow = matchMedia('(max-width: 860px)');

/** A table that is too wide for a narrow window wraps each row, so that its actions stay in sight. */
function fitTable(frame) {
  frame.classList.remove('stacked');
  frame.classList.toggle('stacked', narrowWindow.matches && frame.scrollWidth > frame.clientWidth);
}

addEventListener('resize', () => all(document, '.scroll').forEach(fitTable));

// Refreshing and streams

/** Shows the error of a response that is not ok in the area, and otherwise clears the area. */
async function request(url, area, options) {
  const response = await fetch(url, {...options, headers: {'HX-Request': 'true'}});
  if (response.ok) {
    area.replaceChildren();
  } else if (response.headers.has('HX-Refresh')) {
    if (dialog.open) showProblem('Your session has ended. Reload the page to log in.', area);
    else location.reload();
  } else if (response.headers.has('HX-Reswap')) {
    showProblem(parse(await response.text()).body.textContent, area);
  } else {
    throw new Error(response.statusText);
  }
  return response;
}

const parse = html => new DOMParser().parseFromString(html, 'text/html');

async function load(url, area) {
  const response = await request(url, area);
  return response.ok ? response.text() : undefined;
}

function update(html) {
  htmx.swap(document.body, html, {swapStyle: 'none'});
}

let pointerMovedAt = -Infinity;
document.addEventListener('pointermove', event => (pointerMovedAt = event.timeStamp));

/** A part stays as it is while the visitor aims at it or has selected text in it. */
function isInUse(part) {
  const selection = getSelection();
  return (performance.now() - pointerMovedAt < POINTER_REST_MS && part.querySelector('.u-over:hover, .button:hover'))
    || (!selection.isCollapsed && selection.containsNode(part, true));
}

let nextRefresh;

async function refresh() {
  try {
    const url = location.href;
    const html = document.hidden || dialog.open ? undefined : await load(url, stale);
    if (html && url === location.href && !dialog.open) {
      const page = parse(html);
      for (const part of all(document, 'main [data-live]:not([data-live] *)')) {
        const fresh = page.getElementById(part.id);
        if (fresh && !isInUse(part)) replace(part, fresh);
      }
      all(document, 'form[data-version]').forEach(form => reloadIfChanged(form, page.getElementById(form.id)));
    }
  } catch {
    showProblem('The broker cannot be reached, so this page is out of date. Retrying.', stale);
  }
  clearTimeout(nextRefresh);
  nextRefresh = setTimeout(refresh, REFRESH_MS);
}

/** Reading a streamed list is costly, so it is repeated only if the page names a newer version than the list. */
function reloadIfChanged(form, fresh) {
  const shown = form.elements.version?.value;
  if (shown !== undefined && shown !== fresh?.dataset.version && !form.hasAttribute('aria-busy') && !isInUse(form)) stream(form);
}

function replace(part, fresh) {
  const scrolled = part.querySelector('.scroll')?.scrollLeft;
  const focused = part.contains(document.activeElement) && document.activeElement;
  all(part, '[data-chart]').forEach(element => charts.get(element)?.());
  part.replaceWith(fresh);
  htmx.process(fresh);
  prepare(fresh);
  fresh.querySelector('.scroll')?.scrollTo(scrolled ?? 0, 0);
  if (focused) counterpart(focused, part, fresh).focus({preventScroll: true});
}

/** The same link in the fresh part. If it is gone, the part takes the focus, and not another row's link. */
function counterpart(link, part, fresh) {
  const alike = root => all(root, 'a').filter(other => other.href === link.href);
  return alike(fresh)[alike(part).indexOf(link)] ?? Object.assign(fresh, {tabIndex: -1});
}

if ('refresh' in document.body.dataset) nextRefresh = setTimeout(refresh, REFRESH_MS);

const streams = new WeakMap();

/** Posts a form, and with data-poll again and again, until it fails or is stopped. */
async function stream(form, submitter) {
  streams.get(form)?.abort();
  const control = new AbortController();
  streams.set(form, control);
  form.setAttribute('aria-busy', 'true');
  all(form, 'template[data-on-start]').forEach(template => update(template.innerHTML));
  const area = problemAreaOf(form);
  try {
    for (let refusals = 0; ;) {
      const {ok, status} = await post(form, submitter, area, control.signal);
      if (!('poll' in form.dataset) || !(ok || status === TOO_MANY_REQUESTS)) break;
      // The polls of many tails collide now and then, which is worth a message only if it lasts.
      refusals = ok ? 0 : refusals + 1;
      if (refusals < 5) area.replaceChildren();
      await pause(ok && form.querySelector('[data-behind]') ? 0 : POLL_MS, control.signal);
    }
  } catch {
    if (!control.signal.aborted) showProblem('The connection to the broker was lost. Try again.', area);
  }
  if (streams.get(form) === control) form.removeAttribute('aria-busy');
  if ('thenRefresh' in form.dataset) refresh();
}

/** Applies each update of the response. A NUL ends an update. */
async function post(form, submitter, area, signal) {
  const body = new URLSearchParams(new FormData(form, submitter));
  const response = await request(form.getAttribute('action'), area, {method: 'POST', body, signal});
  const reader = response.ok && response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let part; reader && !(part = await reader.read()).done && !signal.aborted;) {
    const updates = (rest + part.value).split('\0');
    rest = updates.pop();
    updates.forEach(update);
    all(form, '[data-max-rows]').forEach(dropOldRows);
  }
  return response;
}

/** Ends early when the signal aborts. */
function pause(ms, signal) {
  return new Promise(resolve => {
    signal.onabort = resolve;
    setTimeout(resolve, ms);
  });
}

document.addEventListener('submit', event => {
  if (event.target.matches('[data-stream]') && !event.submitter?.hasAttribute('formaction')) {
    event.preventDefault();
    stream(event.target, event.submitter);
  }
});

// Lists of records

/** An expanded row stays, because the visitor is reading it. */
function dropOldRows(rows) {
  [...rows.children].slice(rows.dataset.maxRows).filter(row => !row.querySelector('[aria-expanded=true]'))
    .forEach(row => row.remove());
}

async function toggleRow(row) {
  const button = row.querySelector('[data-expand]');
  const panel = row.querySelector('[data-panel]');
  panel.hidden = !panel.hidden;
  button.setAttribute('aria-expanded', !panel.hidden);
  panel.replaceChildren();
  if (panel.hidden) return;
  try {
    const html = await load(button.dataset.expand, panel);
    if (html) htmx.swap(panel, html, {swapStyle: 'innerHTML'});
  } catch {
    showProblem(UNREACHABLE, panel);
  }
}

// A drag that selects text is not a click on the row.
document.addEventListener('click', event => {
  const row = event.target.closest('[data-row]');
  const onText = !event.target.closest('a, button, [data-panel]') && getSelection().isCollapsed;
  if (row && (onText || event.target.matches('[data-expand]'))) toggleRow(row);
});

// Pages are never cached, so Back would repeat the search and lose the pages that were loaded.
// The tab's storage keeps each list instead, until the tab closes or shows the login page.

function saveList(list) {
  const busy = list.hasAttribute('aria-busy');
  const resume = busy && ('poll' in list.dataset || !list.querySelector('[data-row]'));
  try {
    if (sessionStorage.length >= MAX_SAVED_LISTS) sessionStorage.clear();
    sessionStorage.setItem(location.href, JSON.stringify({html: list.innerHTML, resume}));
  } catch {
    sessionStorage.removeItem(location.href);
  }
}

function restoreList(list) {
  const wentBack = performance.getEntriesByType('navigation')[0]?.type === 'back_forward';
  const saved = wentBack && JSON.parse(sessionStorage.getItem(location.href));
  if (saved) {
    list.innerHTML = saved.html;
    if (!saved.resume) delete list.dataset.start;
  }
}

try {
  if (document.body.matches('.bare')) sessionStorage.clear();
  for (const list of all(document, '[data-restore]')) {
    restoreList(list);
    addEventListener('pagehide', () => saveList(list));
  }
} catch {
  // The browser forbids storage, so Back searches again.
}

// After saveList, which may clear the storage.
addEventListener('pagehide', saveQuery);

// Charts

function scaled(value, base, units) {
  let unit = 0;
  for (; value >= base && unit < units.length - 1; unit++) value /= base;
  return +value.toFixed(value < 100 ? 1 : 0) + units[unit];
}

const count = value => scaled(value, 1000, ['', 'k', 'M', 'G', 'T']);
const bytes = value => scaled(value, 1024, [' B', ' KiB', ' MiB', ' GiB', ' TiB']);
const seconds = value => (value < 86400 ? scaled(value, 60, ['s', 'm', 'h']) : count(value / 86400) + 'd');

const BYTE_STEPS = Array.from({length: 51}, (_, power) => 2 ** power);
const COUNT_STEPS = Array.from({length: 45}, (_, i) => [1, 2, 5][i % 3] * 10 ** Math.floor(i / 3));
const TIME_STEPS = [1, 2, 5, 10, 30, 60, 120, 300, 600, 1800, 3600, 7200, 21600, 43200, ...COUNT_STEPS.map(n => n * 86400)];
const UNITS = {
  'count': [count, COUNT_STEPS],
  'per-second': [value => count(value) + '/s', COUNT_STEPS],
  'bytes': [bytes, BYTE_STEPS],
  'bytes-per-second': [value => bytes(value) + '/s', BYTE_STEPS],
  'seconds': [seconds, TIME_STEPS],
};

/** For each chart's element, the function that releases the chart. */
const charts = new WeakMap();
const darkMode = matchMedia('(prefers-color-scheme: dark)');

function drawChart(element) {
  if (charts.has(element)) return;
  const [format, incrs] = UNITS[element.dataset.unit];
  const color = (name, alpha = '') => () => getComputedStyle(element).getPropertyValue(name) + alpha;
  const clock = time => new Date(time * 1000).toLocaleTimeString('sv-SE');
  const axis = {stroke: color('--muted'), font: '11px ' + getComputedStyle(element).fontFamily, ticks: {show: false}};
  const size = () => ({width: element.clientWidth, height: 150});
  const chart = new uPlot({
    ...size(),
    padding: [10, 16, 0, 0],
    cursor: {y: false, drag: {x: false}},
    scales: {y: {range: (_, min, max) => [0, Math.max(max * 1.15, 2)]}},
    axes: [
      {...axis, size: 24, space: 70, grid: {show: false},
        values: (_, times, axis, space, step) => times.map(time => clock(time).slice(0, step < 60 ? 8 : 5))},
      {...axis, size: element.dataset.unit.startsWith('bytes') ? 66 : 46, incrs,
        grid: {stroke: color('--line'), width: 1}, values: (_, values) => values.map(format)},
    ],
    series: [
      {label: 'At', value: (_, time) => (time == null ? '' : clock(time))},
      ...element.dataset.legend.split(',').map((label, i) => ({
        label,
        width: 1.5,
        stroke: color('--series-' + i),
        fill: color('--series-' + i, '18'),
        points: {show: false},
        value: (plot, value) => format(value ?? plot.data[i + 1].at(-1)),
      })),
    ],
  }, JSON.parse(element.dataset.chart), element);
  chart.setLegend({idx: null});
  const observer = new ResizeObserver(() => chart.setSize(size()));
  observer.observe(element);
  const recolor = () => chart.redraw(false);
  darkMode.addEventListener('change', recolor);
  charts.set(element, () => {
    darkMode.removeEventListener('change', recolor);
    observer.disconnect();
    chart.destroy();
  });
}

/** The native webhook bodies of Alertmanager, Grafana and Uptime Kuma. Each reader returns null for another sender's body. */
import { createHash } from 'node:crypto'
import { limits } from '@holdfast/api/contract/limits'
import { maxFaultMembers } from '@holdfast/api/contract/operations'
import { fieldsOfLines, type ReportFields } from '../../services/alarms/rules/report.ts'
import {
  type Fields,
  fieldsIn,
  highest,
  isFields,
  joined,
  labelled,
  labelPriority,
  levelOrder,
  listIn,
  type Notification,
  textIn,
} from './notification.ts'

/** Alert names in the heading of a group. */
const headingNames = 3

/** Alertmanager's webhook, version 4. Grafana's unified alerting adds `title`, `message` and each alert's `values`. */
export function alertGroup(body: Fields): Notification | null {
  const listed = listIn(body.alerts)
  if (listed.length === 0 || !listed.every((alert) => isFields(fieldsIn(alert).labels))) return null
  // The most important alerts come first, so that truncation removes the others.
  const alerts = listed
    .map((alert) => alertOf(fieldsIn(alert), body))
    .sort((a, b) => levelOrder.indexOf(a.level) - levelOrder.indexOf(b.level))
  const omitted = Number(textIn(body.truncatedAlerts))
  // Alerts that the sender omitted may still be firing.
  const hidesFiring = omitted > 0 && body.status === 'firing' && alerts[0]?.level === 'resolved'
  const level = hidesFiring ? (labelPriority(fieldsIn(body.commonLabels)) ?? 'high') : alerts[0]?.level
  const [title, message] = [textIn(body.title), textIn(body.message)]
  const note = omitted > 0 ? `Alerts omitted by the sender: ${omitted}` : ''
  const key = textIn(body.groupKey) || `group ${JSON.stringify(fieldsIn(body.groupLabels))}`
  const firing = alerts.filter((alert) => alert.level !== 'resolved')
  const occurrence = occurrenceOf(firing)
  // Grafana's default message is Markdown that repeats every label. A message of the operator's own is kept.
  const isCustom = message !== '' && !/^\*\*(Firing|Resolved)\*\*\s+Value:/.test(message)
  const heading = title || (isCustom || alerts.length > 1 ? headingOf(alerts) : '')
  const whole = isCustom
    ? joined([heading, message, note])
    : joined([joined([heading, note]), ...alerts.map(({ text }) => text)], '\n\n')
  const text =
    fits(whole) || alerts.length === 1 ? whole : shortList(joined([heading, note]), alerts, firing.length)
  const status = level === 'resolved' ? 'resolved' : 'firing'
  // A line of the whole text may be about any of its alerts.
  const linesOf = (alert: Alert) => fieldsOfLines(alerts.length === 1 ? text : alert.text)
  const fieldsOf = (some: readonly Alert[]) => {
    const stated = { ...shared(some.map(labelsOf)), format: 'alertmanager', status }
    return { ...stated, ...shared(some.map(linesOf)), ...stated }
  }
  // Nothing is known about the alerts that the sender omitted.
  const fields = fieldsOf(omitted > 0 ? [] : status === 'firing' ? firing : alerts)
  // Each part costs 1 pass through the rules, so a large group has 1 part per severity.
  const parts = Map.groupBy(firing, (alert) => (firing.length > maxFaultMembers ? alert.level : alert))
    .values()
    .map((some) => ({ members: some.map(memberName), level: some[0]?.level, fields: fieldsOf(some) }))
  // The default of `externalURL` has the monitor's host name.
  const monitor = textIn(body.externalURL)
  const members = membersOf(alerts, omitted > 0 ? text : undefined)
  return {
    ...{ text, level, key, occurrence, fields, ...members },
    parts: [...parts, ...(omitted > 0 && status === 'firing' ? [{ members: [], level, fields }] : [])],
    ...(monitor !== '' && { reporter: shortHash([monitor, textIn(body.receiver), key]) }),
    ...(monitor !== '' && members.resolved && { isWholeGroup: true }),
  }
}

const shortHash = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('base64url').slice(0, 11)

const memberName = ({ labels }: Alert): string => shortHash(publicEntries(labels).sort())

const memberTime = (time: string): string => (Date.parse(time) > 0 ? Date.parse(time).toString(36) : '')

/** @param partialText the text of a group whose alerts are not all listed, which then counts as its only member */
function membersOf(
  alerts: readonly Alert[],
  partialText: string | undefined,
): Pick<Notification, 'members' | 'resolved'> {
  const [firing, resolved] = [false, true].map((is) =>
    alerts.filter(({ level }) => (level === 'resolved') === is),
  ) as [Alert[], Alert[]]
  if (partialText !== undefined || alerts.length > maxFaultMembers)
    return {
      members: [['', shortHash([partialText, firing.map((alert) => [memberName(alert), alert.startsAt])])]],
    }
  return {
    members: firing.map((alert) => [memberName(alert), memberTime(alert.startsAt)]),
    resolved: resolved.map((alert) => [memberName(alert), memberTime(alert.endsAt)]),
  }
}

interface Alert extends Notification {
  name: string
  /** Its state, name and summary. */
  headline: string
  labels: Fields
  startsAt: string
  endsAt: string
}

/** Leaves room for the mark of a truncation. */
const fits = (text: string): boolean => Buffer.byteLength(text) <= limits.bodyBytes - 16

/** Without a start time, a repeat cannot be told from a new fault. */
function occurrenceOf(firing: readonly Alert[]): string | undefined {
  if (firing.length === 0 || firing.some(({ startsAt }) => !(Date.parse(startsAt) > 0))) return undefined
  const periods = firing.map(({ labels, startsAt }) =>
    JSON.stringify([publicEntries(labels).sort(), Date.parse(startsAt)]),
  )
  return createHash('sha256').update(periods.sort().join()).digest('base64url')
}

const shared = (records: readonly ReportFields[]): ReportFields =>
  Object.fromEntries(
    Object.entries(records[0] ?? {}).filter(([name, value]) => records.every((each) => each[name] === value)),
  )

const labelsOf = ({ labels }: Alert): ReportFields => Object.fromEntries(publicEntries(labels))

/** One line per alert, with the labels that tell it apart. The summaries are left out if the firing alerts would not fit otherwise. */
function shortList(heading: string, alerts: readonly Alert[], firing: number): string {
  const common = shared(alerts.map(labelsOf))
  const own = ({ labels }: Alert) =>
    publicEntries(labels)
      .flatMap(([name, value]) => (Object.hasOwn(common, name) ? [] : `${name}=${value}`))
      .join(', ')
  const top = joined([
    heading,
    '[Shortened to 1 line per alert; the monitor has the details.]',
    pairs('Common labels', common),
  ])
  const lines = alerts.map((alert) => `${alert.headline} (${own(alert)})`)
  if (fits(joined([top, ...lines.slice(0, firing || undefined)]))) return joined([top, ...lines])
  return joined([
    top,
    ...alerts.map((alert, index) => (index < firing ? '' : '[RESOLVED] ') + (own(alert) || alert.headline)),
  ])
}

function alertOf(alert: Fields, group: Fields): Alert {
  const { alertname, ...labels } = fieldsIn(alert.labels)
  const { summary, description, message, ...annotations } = fieldsIn(alert.annotations)
  const isResolved = textIn(alert.status ?? group.status).toLowerCase() === 'resolved'
  const name = textIn(alertname)
  const [first = '', ...details] = new Set([summary, description, message].map(textIn).filter(Boolean))
  const headline = joined([isResolved ? '[RESOLVED]' : '[FIRING]', labelled(name, first)], ' ')
  const text = joined([
    headline,
    ...details,
    ...publicEntries(annotations).map(([key, value]) => labelled(key, value)),
    pairs('Values', fieldsIn(alert.values)),
    pairs('Labels', labels),
    textIn(alert.generatorURL),
  ])
  return {
    name,
    text,
    headline,
    labels: fieldsIn(alert.labels),
    startsAt: textIn(alert.startsAt),
    endsAt: textIn(alert.endsAt),
    level: isResolved ? 'resolved' : (labelPriority(labels) ?? 'high'),
  }
}

function headingOf(alerts: readonly Alert[]): string {
  const resolved = alerts.filter(({ level }) => level === 'resolved').length
  const firing = alerts.length - resolved
  const counts = joined(
    [firing > 0 ? `FIRING:${firing}` : '', resolved > 0 ? `RESOLVED:${resolved}` : ''],
    ', ',
  )
  const names = [...new Set(alerts.map(({ name }) => name).filter(Boolean))]
  const shown = names.length > headingNames ? [...names.slice(0, headingNames), '…'] : names
  return joined([`[${counts}]`, shown.join(', ')], ' ')
}

/** Names that begin with `__` are internal to Prometheus and Grafana. */
const publicEntries = (fields: Fields): [string, string][] =>
  Object.entries(fields).flatMap(([key, value]) =>
    key.startsWith('__') || textIn(value) === '' ? [] : [[key, textIn(value)]],
  )

function pairs(title: string, fields: Fields): string {
  const list = publicEntries(fields).map(([key, value]) => `${key}=${value}`)
  return list.length === 0 ? '' : `${title}: ${list.join(', ')}`
}

/** Grafana's legacy alerting, whose states are `alerting`, `no_data`, `pending`, `paused` and `ok`. */
export function grafanaLegacy(body: Fields): Notification | null {
  const state = textIn(body.state)
  if (state === '' || !('ruleName' in body && ('evalMatches' in body || 'ruleId' in body))) return null
  const tags = fieldsIn(body.tags)
  const matches = listIn(body.evalMatches).map(fieldsIn)
  const text = joined([
    textIn(body.title) || `[${state}] ${textIn(body.ruleName)}`,
    textIn(body.message),
    ...matches.map(({ metric, value }) => labelled(textIn(metric), textIn(value))),
    pairs('Tags', tags),
    textIn(body.ruleUrl),
  ])
  const key = `grafana ${textIn(body.ruleId) || textIn(body.ruleName)}`
  const fields = { ...Object.fromEntries(publicEntries(tags)), format: 'grafana-legacy', state }
  if (state === 'ok') return { text, level: 'resolved', key, fields }
  const isFault = state === 'alerting' || state === 'no_data'
  return { text, level: isFault ? (labelPriority(tags) ?? 'high') : 'normal', key, fields }
}

const heartbeatStates = new Map<string, [status: string, level: Notification['level']]>([
  ['0', ['down', 'high']],
  ['1', ['up', 'resolved']],
  ['2', ['pending', 'normal']],
  ['3', ['maintenance', 'normal']],
])

/**
 * Uptime Kuma. Tests and certificate warnings have a null heartbeat. `monitor` is never rendered as a whole, because it can
 * contain credentials.
 */
export function uptimeKuma(body: Fields): Notification | null {
  if (!('heartbeat' in body && 'monitor' in body && 'msg' in body)) return null
  const [heartbeat, monitor] = [fieldsIn(body.heartbeat), fieldsIn(body.monitor)]
  const text = textIn(body.msg) || labelled(textIn(monitor.name), textIn(heartbeat.msg))
  const [status, level] = heartbeatStates.get(textIn(heartbeat.status)) ?? []
  if (status === undefined) return { text }
  const fields = { format: 'uptime-kuma', status, monitor: textIn(monitor.name) }
  const key = `uptime-kuma ${textIn(monitor.id) || textIn(heartbeat.monitorID) || textIn(monitor.name)}`
  if (level !== 'high') return { text, level, key, fields }
  const tags = listIn(monitor.tags).map(fieldsIn)
  const tagged = highest(tags.map(({ name, value }) => labelPriority({ [textIn(name)]: value })))
  // `important` marks a change of the status, and is false for a resend. Uptime Kuma reports no recovery that follows a maintenance.
  return { text, level: tagged ?? level, key, fields, ...(heartbeat.important === true && { begins: true }) }
}

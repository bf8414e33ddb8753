/** Messages in the formats of the presets' senders, read by the real parsers. Names and values are invented. */
import { submissionOf } from '../../src/http/hook-formats/hook-report.ts'
import { hookMessage } from '../../src/http/hook-formats/message.ts'
import { alarmOfMail } from '../../src/services/alarms/intake/mail-content.ts'
import { BerReader, encodeInteger, encodeOid, tags } from '../../src/services/alarms/intake/snmp-ber.ts'
import type { Varbind } from '../../src/services/alarms/intake/snmp-pdu.ts'
import { alarmOfTrap } from '../../src/services/alarms/intake/snmp-text.ts'
import { frameReceiver } from '../../src/services/alarms/intake/syslog.ts'
import type { Report } from '../../src/services/alarms/rules/report.ts'

export type Input = () => Report | Promise<Report>

const syslog =
  (line: string): Input =>
  () =>
    new Promise((resolve, reject) => {
      const take = async (report: Report) => {
        resolve(report)
        return true
      }
      const intake = { take, drop: reject, traitsAt: () => ({ rings: true }), heardName() {} }
      frameReceiver(intake, '10.0.0.5')({ bytes: Buffer.from(line), isTruncated: false })
    })

const mail =
  (subject: string, lines: string[], type = 'text/plain'): Input =>
  () => {
    const head = ['From: monitor@plant.example', `Subject: ${subject}`, `Content-Type: ${type}`, '']
    return alarmOfMail(Buffer.from([...head, ...lines, ''].join('\r\n')), 'monitor@plant.example')
  }

/** A string is posted as a form. */
const webhook =
  (body: string | object, query = ''): Input =>
  async () => {
    const isForm = typeof body === 'string'
    const { post, facts } = await hookMessage({
      channel: 'alarms',
      query: new URLSearchParams(query),
      contentType: isForm ? 'application/x-www-form-urlencoded' : 'application/json',
      bytes: Buffer.from(isForm ? body : JSON.stringify(body)),
    })
    return submissionOf(post, facts).report
  }

function varbind([oid, value]: [string, string | number]): Varbind {
  if (typeof value === 'number') return { oid, ...new BerReader(encodeInteger(value)).next() }
  if (/^1\.3\./.test(value)) return { oid, ...new BerReader(encodeOid(value)).next() }
  return { oid, tag: tags.octets, content: Buffer.from(value) }
}

const trap =
  (oid: string, variables: Record<string, string | number>): Input =>
  () =>
    alarmOfTrap({ oid, varbinds: Object.entries(variables).map(varbind) })

const ups = '1.3.6.1.2.1.33'

/** Origin: RFC 1628. */
export const upsMib = {
  onBattery: (seconds: number): Input =>
    trap(`${ups}.2.1`, { [`${ups}.1.2.3.0`]: 100, [`${ups}.1.2.2.0`]: seconds, [`${ups}.1.9.7.0`]: 2 }),
  alarm: (change: 'added' | 'removed', wellKnown: number): Input =>
    trap(`${ups}.2.${change === 'added' ? 3 : 4}`, {
      [`${ups}.1.6.2.1.1.7`]: 7,
      [`${ups}.1.6.2.1.2.7`]: `${ups}.1.6.3.${wellKnown}`,
    }),
  test: (result: number): Input =>
    trap(`${ups}.2.2`, { [`${ups}.1.7.3.0`]: result, [`${ups}.1.7.6.0`]: 900 }),
}

/** Origin: RFC 3418. */
export const refusedRequest: Input = trap('1.3.6.1.6.3.1.1.5.5', {})

/** Origin: RFC 2863. */
export const link = (state: 'down' | 'up', index: number): Input =>
  trap(`1.3.6.1.6.3.1.1.5.${state === 'down' ? 3 : 4}`, {
    [`1.3.6.1.2.1.2.2.1.1.${index}`]: index,
    [`1.3.6.1.2.1.2.2.1.7.${index}`]: 1,
    [`1.3.6.1.2.1.2.2.1.8.${index}`]: state === 'down' ? 2 : 1,
  })

/** Origin: the numbers and variables are those of APC's PowerNet-MIB. */
export const powerNet = (number: number, text: string, integer?: number): Input =>
  trap(`1.3.6.1.4.1.318.0.${number}`, {
    ...(integer !== undefined && { '1.3.6.1.4.1.318.2.3.1.0': integer }),
    '1.3.6.1.4.1.318.2.3.3.0': text,
  })

/** Origin: the texts and severities in src/action.c and the program of apcupsd 3.14.14. */
export const apcupsd = (severity: number, text: string, host = 'nas'): Input =>
  syslog(`<${24 + severity}>Jan  2 19:10:00 ${host} apcupsd[640]: ${text}`)

/** Origin: the program of Network UPS Tools 2.8.0, and clients/upsmon.h for the messages of later releases. */
export const upsmon = (text: string, sender = 'nas upsmon[811]', severity = 5): Input =>
  syslog(`<${24 + severity}>Jan  2 19:10:00 ${sender}: ${text}`)

/** Origin: the 2 mail scripts of Icinga 2.13.6. */
export function icinga(type: string, name: string, state: string, output = 'No output'): Input {
  const [host, service] = name.split('!')
  const object = service ? `${service} on ${host}` : host
  return mail(`[${type}] ${service ? '' : 'Host '}${object} is ${state}!`, [
    ...[
      `***** ${service ? 'Service' : 'Host'} Monitoring on icinga-1 *****`,
      '',
      `${object} is ${state}!`,
      '',
    ],
    ...[`Info:    ${output}`, '', 'When:    2027-01-02 19:10:00 +0100'],
    ...(service ? [`Service: ${service}`] : []),
    ...[`Host:    ${host}`, 'IPv4:    10.0.0.9'],
  ])
}

function checkmkLines(name: string, event: string): string[] {
  const [host, service] = name.split('/')
  const lines = { Host: host, Service: service, Event: event, Address: '10.0.0.9', Summary: '-4.0 C' }
  return Object.entries(lines).flatMap(([title, value]) =>
    value ? `${`${title}:`.padEnd(20)} ${value}` : [],
  )
}

/** Origin: mail.py and slack.py in Checkmk's cmk/notification_plugins. */
export const checkmk = {
  mail: (name: string, event: string): Input =>
    mail(`Check_MK: ${name} ${name.includes('/') ? '' : '- '}${event}`, checkmkLines(name, event)),
  bulk: (...events: [name: string, event: string][]): Input =>
    mail(
      `Check_MK: ${events.length} notifications for ${events.length} hosts`,
      events.flatMap(([name, event]) => checkmkLines(name, event)),
    ),
  /** The URL has 1 key for all checks. */
  slack(type: string, name: string, state: string, color: string): Input {
    const [host, service] = name
      .split('/')
      .map((each) => `<https://cmk.example/view.py?name=${each}|${each}>`)
    const text = `Host: ${host} (IP: 10.0.0.9)\n${service ? `Service: ${service}\n` : ''}State: ${state}`
    const footer = 'Check_MK notification: Sat Jan 2 19:10:00 CET 2027'
    const attachments = [
      { color, title: `${service ? 'Service' : 'Host'} ${type} notification`, text },
      { color, title: 'Additional Info', text: '-4.0 C\nPlease take a look: @cmkadmin', footer },
    ]
    return webhook({ attachments }, 'ack=10m&key=checkmk')
  },
}

/** Origin: the media types "Email" and "Email (HTML)" in the initial database of Zabbix 6.0. */
export const zabbix = {
  problem: (id: number, severity: string, data = '-4 C'): Input =>
    mail('Problem: Too warm', [
      ...['Problem started at 19:10:00 on 2027.01.02', 'Problem name: Too warm', 'Host: freezer'],
      ...[`Severity: ${severity}`, `Operational data: ${data}`, `Original problem ID: ${id}`],
    ]),
  resolvedAsHtml: (id: number): Input =>
    mail(
      'Resolved in 5m 0s: Too warm',
      [
        '<b>Problem has been resolved</b> at 19:15:00 on 2027.01.02<br><b>Problem name:</b> Too warm<br>',
        '<b>Problem duration:</b> 5m 0s<br><b>Host:</b> freezer<br><b>Severity:</b> High<br>',
        `<b>Original problem ID:</b> ${id}<br>`,
      ],
      'text/html',
    ),
  service: (event: string): Input =>
    mail('Service "Cold chain"', [
      `${event} at 19:10:00 on 2027.01.02`,
      'Severity: High',
      'Original problem ID: 501',
    ]),
  /** Origin: Zabbix's escalator. */
  cancelled: (reason: string): Input =>
    mail('Problem: Too warm', [
      ...[`NOTE: Escalation ${reason}`, 'Last message sent:', 'Problem started at 19:10:00 on 2027.01.02'],
      ...['Host: freezer', 'Severity: High', 'Original problem ID: 41'],
    ]),
  updated: mail('Updated problem in 2m 0s: Too warm', [
    ...['Ana Berg (ana) acknowledged problem at 2027.01.02 19:12:00.', '', ''],
    'Current problem status is PROBLEM, age is 2m 0s, acknowledged: Yes.',
  ]),
  discovered: mail('Discovery: UP 10.0.0.9', ['Discovery rule: Local network', '', 'Device IP: 10.0.0.9']),
}

/** Origin: PRTG is closed source. The default subjects and the values of %status are those that public integrations with it use. */
export const prtg = {
  form: (sensorid: number, status: string): Input =>
    webhook(
      String(
        new URLSearchParams({ device: 'Core switch', sensorid: `${sensorid}`, status, message: 'a & b' }),
      ),
      'ack=10m',
    ),
  mail: (device: string, status: string): Input => mail(`[PRTG] ${device} Ping (Ping) ${status}  (text)`, []),
  summary: mail('[PRTG] 2 Summarized Notifications', ['a Ping Down ended (now: Up) (OK)', 'b Ping Down (x)']),
}

/** Origin: Alertmanager's webhook, version 4. An alert is `STATUS SEVERITY`. */
export const alertmanager = (...alerts: string[]): Input =>
  webhook({
    groupKey: '{}:{alertname="PumpHot"}',
    alerts: alerts.map((alert, pump) => {
      const [status, severity] = alert.split(' ')
      return { status, labels: { alertname: 'PumpHot', severity, pump }, startsAt: '2027-01-02T18:10:00Z' }
    }),
  })

/** Origin: the webhook of Grafana's legacy alerting. */
export const grafana = (state: string): Input =>
  webhook({ state, ruleId: 7, ruleName: 'Hot', evalMatches: [] }, 'ack=10m')

/** Origin: Uptime Kuma's webhook. */
export const kuma = (status: number, important = false): Input =>
  webhook(
    { heartbeat: { status, important }, monitor: { id: 7, name: 'Gate' }, msg: '[Gate] timeout' },
    'ack=10m',
  )

/** The 4 senders at a node. Each records its alarms and the node's replies in the ledger. */
import { hookAddress } from '@holdfast/api/contract/tokens'
import type { Sent } from '../guarantees/ledger.ts'
import { Rsyslog, startAlertmanager } from './equipment.ts'
import { type RunContext, retryForMs } from './run-context.ts'
import type { Text } from './script.ts'
import type { ChannelName, Endpoint, Setup } from './setups.ts'

export const defaultTerms = { priority: 'urgent', withinMs: 20_000, from: 'any' } as const

type Alarm = Text & { channel: ChannelName } & Partial<
    Pick<Sent, 'priority' | 'withinMs' | 'from' | 'key' | 'edits' | 'node'>
  >
export type Senders = Awaited<ReturnType<typeof startSendersAt>>

export async function startSenders(run: RunContext, setup: Setup): Promise<Senders[]> {
  const { withinMs, from } = defaultTerms
  await setup.endpoints[0].owner.api.tokens.create.mutate({
    name: 'syslog',
    channels: ['plant'],
    can: ['post', 'device'],
    networks: [setup.failover?.clientAddress ?? '127.0.0.1'],
    alarmRule: { ack: { withinMs, from } },
  })
  return Promise.all(setup.endpoints.map((endpoint) => startSendersAt(run, setup, endpoint)))
}

async function startSendersAt(run: RunContext, { endpoints, channels }: Setup, endpoint: Endpoint) {
  const { node, owner, place } = endpoint
  const createToken = async (name: string) =>
    (
      await endpoints[0].owner.api.tokens.create.mutate({
        name,
        channels: ['plant', 'field', 'control'],
        can: ['post'],
      })
    ).token
  const names = { webhook: `webhook-${endpoint.name}`, monitor: `monitor-${endpoint.name}` }
  const token = await createToken(names.webhook)
  const monitorUrl = hookAddress(node.url, channels.plant, await createToken(names.monitor))
  const setAlert = await startAlertmanager(
    run,
    endpoint,
    `${monitorUrl}?ack=${defaultTerms.withinMs / 1000}s`,
  )
  const rsyslog = new Rsyslog(run, endpoint)
  const http = node.http()
  const client = node.sdk(owner)

  const record = (sender: string, alarm: Alarm, told: Sent['told']) =>
    run.ledger.record('sent', { ...defaultTerms, ...alarm, id: run.newId(), sender, told, place })
  const recordClear = (sender: string, channel: ChannelName, key: string) =>
    run.ledger.record('cleared', { sender, channel, key, place })

  /** Retries with the same ID until the status is 200, as the manual advises. */
  const postHook = (channel: ChannelName, fields: object) =>
    run.retry(async () => {
      const { status, body } = await http.call(`/hooks/${channels[channel]}`, {
        method: 'POST',
        headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
        body: JSON.stringify(fields),
      })
      if (status !== 200) throw new Error(`The webhook answered ${status}: ${body}`)
    })

  return {
    endpoint,
    rsyslog,

    async webhook(alarm: Alarm): Promise<void> {
      const sent = record(names.webhook, alarm, 'refused')
      const { id, text, priority, key, withinMs } = sent
      await postHook(alarm.channel, { id, text, priority, key, ack: `${withinMs / 1000}s` })
      sent.told = 'accepted'
    },

    async allClear(channel: ChannelName, key: string): Promise<void> {
      recordClear(names.webhook, channel, key)
      await postHook(channel, { id: run.newId(), text: 'Back to normal', key, clear: true })
    },

    /** Sends Markdown, like the composer. @returns a function that edits the message */
    async person(alarm: Alarm) {
      const sent = record(owner.name, { ...alarm, node: endpoint.name }, 'refused')
      const { id, text, priority, withinMs, from } = sent
      const channel = channels[alarm.channel]
      const ack = { withinMs, from, ...(from === 'all' && { rollCall: true as const }) }
      const format = 'markdown'
      const { seq } = await client.send(channel, text, {
        id,
        priority,
        ack,
        format,
        signal: AbortSignal.timeout(retryForMs),
      })
      sent.told = 'accepted'
      return async (correction: Text) => {
        const edit = record(owner.name, { ...alarm, ...correction, edits: id }, 'refused')
        await client.edit(channel, seq, correction.text, { format, signal: AbortSignal.timeout(retryForMs) })
        edit.told = 'accepted'
      }
    },

    /** Without a rule, each text is an event of its own. */
    async syslog(host: string, severity: number, fault: Text): Promise<void> {
      await rsyslog.log(host, severity, fault.text)
      record('syslog', { ...fault, channel: 'plant', key: fault.marker }, 'nothing')
    },

    /** @returns a function that resolves the alert */
    async alertmanager(group: string, pump: string, fault: Text) {
      const labels = { alertname: group, pump, severity: 'critical' }
      record(names.monitor, { ...fault, channel: 'plant', key: fault.marker }, 'nothing')
      await setAlert(labels, fault.text, 'firing')
      return async () => {
        recordClear(names.monitor, 'plant', fault.marker)
        await setAlert(labels, fault.text, 'resolved')
      }
    },
  }
}

/** Records the alerts and the final state of each alarm, as the nodes report them to the owner. */
import type { Api } from '@holdfast/api/client/api'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import type { FinalState } from '../guarantees/ledger.ts'
import type { RunContext } from './run-context.ts'
import { channelNames, type Setup, site } from './setups.ts'

export function watchAlerts(run: RunContext, { endpoints, channels }: Setup): void {
  let active = new Set<string>()
  run.repeat('alerts', 5000, async () => {
    for (const { owner } of endpoints) {
      const list = await owner.api.alerts.list.query().catch(() => null)
      if (list === null) continue
      const codes = new Set(list.alerts.map(({ code }) => code))
      for (const code of codes.symmetricDifference(active)) {
        const channel = channelNames.find((name) => [name, channels[name]].includes(code.split(':')[1] ?? ''))
        run.ledger.record('alert', { code, isActive: codes.has(code), channel })
      }
      active = codes
      return
    }
  })
}

/** The open "anyone" alarms of all nodes. A roll call with a missing person or a request for help rightly stays open. */
export async function unansweredAlarms(run: RunContext, { endpoints }: Setup): Promise<AlarmView[]> {
  const lists = await Promise.all(
    endpoints.map(({ owner }) => run.retry(() => owner.api.alarms.list.query({}))),
  )
  return lists.flatMap(({ alarms }) => alarms).filter(({ ack }) => ack.from === 'any')
}

export async function alarmMessages(run: RunContext, api: Api, channel: string) {
  const messages = []
  for (let after = 0; ;) {
    const { entries } = await run.retry(() => api.messages.page.query({ channel, after, limit: 100 }))
    if (entries.length === 0) return messages
    const seqs = entries.map(({ seq }) => seq)
    const { alarms } = await run.retry(() => api.alarms.list.query({ channel, seqs }))
    for (const entry of entries)
      if (entry.data?.ack)
        messages.push({ ...entry, alarm: alarms.find(({ forSeq }) => forSeq === entry.seq) })
    after = Math.max(...seqs)
  }
}

function stateOf(alarm: AlarmView | undefined): Omit<FinalState, 'message'> {
  if (alarm === undefined) return { state: 'absent' }
  const { closed, text, priority, takenBy } = alarm
  const state = closed?.reason === 'all-clear' ? 'cleared' : (closed?.reason ?? 'open')
  return { state, text, priority, takenBy: takenBy?.displayName }
}

export async function recordFinalStates(run: RunContext, { endpoints, channels }: Setup): Promise<void> {
  const { ledger } = run
  for (const { body, at } of await alarmMessages(run, endpoints[0].owner.api, channels.supervisors))
    ledger.record('escalated', { text: body }, at)
  const byChannel = Map.groupBy(ledger.all('sent'), ({ channel }) => channel)
  for (const { owner, place, name } of endpoints)
    for (const channel of channelNames) {
      if (place === site && channel === 'field') continue
      const messages = await alarmMessages(run, owner.api, channels[channel])
      for (const message of messages) run.note(`stored at ${name}: ${JSON.stringify(message)}`)
      for (const [marker, all] of Map.groupBy(byChannel.get(channel) ?? [], (sent) => sent.marker))
        for (const [index, sent] of all.entries()) {
          // Equipment does not choose a message ID, and a node may leave out its repeat while the alarm is still open.
          const own = messages.filter(({ body }) => body.includes(marker))
          const message =
            sent.told === 'nothing'
              ? (own[index] ?? own.find(({ alarm }) => (alarm?.closed?.at ?? Infinity) > sent.at))
              : messages.find(({ id }) => id === (sent.edits ?? sent.id))
          ledger.record('final', { message: sent.id, place, ...stateOf(message?.alarm) })
        }
    }
}

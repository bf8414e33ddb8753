import type { ClientEvents } from '@holdfast/api/client'
import { Emitter } from '@holdfast/api/client/emitter'
import type { CoreLinkState, Entry } from '@holdfast/api/contract/frames'
import { expect, test } from 'vitest'
import { entryLine, tellOfConnection } from './conversation.ts'

test('the files of a message stand below its text, with the id that files get takes', () => {
  const plan = { id: 'f_plan', name: 'plan.pdf', size: 200_000, type: 'application/pdf' }
  const entry: Entry = {
    channel: 'c',
    seq: 7,
    id: 'm',
    kind: 'text',
    from: 'p',
    at: 0,
    body: 'two\nlines',
    files: [plan, { ...plan, id: 'f_old', expired: true }],
  }
  expect(entryLine(entry, 'ada').split('\n').slice(1)).toEqual([
    '         lines',
    '         file f_plan  195 KB  plan.pdf',
    '         file f_old  195 KB  plan.pdf (expired)',
  ])
})

test('regression: a line that came back while there was no connection is told, and so is the next cut', () => {
  const events = new Emitter<ClientEvents>()
  const client = {
    home: { isConnected: false, waiting: 2 } as CoreLinkState,
    node: { url: 'https://pier:7443', name: 'pier', facility: null, version: null },
    channels: new Map(),
    on: events.on.bind(events),
  }
  const told: string[] = []
  tellOfConnection(client, (line) => told.push(line))
  client.home = { isConnected: true, waiting: 0 }
  events.emit('state', { state: 'live', previous: 'syncing', url: client.node.url }, () => {})
  const coreLink = { isConnected: false, waiting: 0 }
  events.emit(
    'notice',
    { t: 'notice', level: 'warning', code: 'home', message: '', home: coreLink },
    () => {},
  )
  expect(told).toEqual([
    'disconnected from the core, 2 messages queued',
    'the link to the core is restored',
    'disconnected from the core, 0 messages queued',
  ])
})

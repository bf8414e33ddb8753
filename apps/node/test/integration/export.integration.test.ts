/** A copy of a channel's messages: of all that was asked for, for those who read it, and the audit log knows. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type ExportFormat, exportMessages } from '@holdfast/api/client/export-messages'
import type { MessagesExport } from '@holdfast/api/contract/messages'
import Papa from 'papaparse'
import { expect, test } from 'vitest'
import { ownerName, type Person } from '../harness.ts'
import { sharedFacility, uniqueName } from '../shared-facility.ts'
import { terminal } from '../terminal.ts'

const shared = sharedFacility()

async function take(person: Person, wanted: MessagesExport & { format: ExportFormat }): Promise<string> {
  let text = ''
  for await (const part of exportMessages(person.api, wanted)) text += part.text
  return text
}

test('an export has each message once, as it stands now, and says who took it', async () => {
  const { node } = shared
  const { owner } = node
  const channel = await node.newChannel([])
  const client = node.sdk(owner)
  // Regression: one with a second line, or with a wide sign, stayed a formula.
  const formulas = ['=1+1\n+1', '\uff1d1+1', '@SUM(1)']
  const texts = ['=1+1', 'a, "b"\nc', 'Größe 🚢', ...Array.from({ length: 400 }, (_, n) => `message ${n}`)]
  texts.splice(5, 0, ...formulas)
  const stored = await Promise.all(texts.map((text) => client.send(channel, text)))
  await client.edit(channel, stored[3]?.seq ?? 0, 'edited')
  await client.delete(channel, stored[4]?.seq ?? 0)

  const lines = (await take(owner, { channel, format: 'jsonl' })).trim().split('\n')
  const rows = lines.map((line) => JSON.parse(line) as { seq: number; text: string })
  expect(rows.map(({ text }) => text)).toEqual([...texts.slice(0, 3), 'edited', ...texts.slice(5)])
  const table = Papa.parse<string[]>((await take(owner, { channel, format: 'csv' })).trim()).data
  expect(table.map(([, , , text]) => text)).toEqual([
    'text',
    "'=1+1",
    ...texts.slice(1, 3),
    'edited',
    ...formulas.map((text) => `'${text}`.replace('\n+', "\n'+")),
    ...texts.slice(5 + formulas.length),
  ])

  const at = stored.at(-1)?.at ?? 0
  expect(await take(owner, { channel, to: 1, format: 'jsonl' })).toBe('')
  expect((await take(owner, { channel, from: at, format: 'jsonl' })).trim()).toMatch(/"message 399"/)
  const { rows: events } = await owner.api.audit.search.query({ action: 'message.exported' })
  expect(events[0]).toMatchObject({ actor: owner.id, target: channel, detail: { from: at, to: null } })
})

test('regression: no export drives a terminal or turns a line around, and JSON still has the text as it is', async () => {
  const { node } = shared
  const channel = await node.newChannel([])
  const text = '\u001b[2J\u009b \u202eback\r\nnext'
  await node.owner.api.messages.post.mutate({ channel, text })
  const table = await take(node.owner, { channel, format: 'csv' })
  expect(Papa.parse<string[]>(table).data[1]?.[3]).toBe('\\x1b[2J\\x9b \\u202eback\nnext')
  const line = await take(node.owner, { channel, format: 'jsonl' })
  expect(line).toMatch(/^[ -~]+\n$/)
  expect(JSON.parse(line).text).toBe(text)
})

test('nobody exports what they do not read, whatever their role', async () => {
  const { node } = shared
  const [member, security] = [await node.newPerson(), await node.newPerson({ role: 'security' })]
  const channel = await node.newChannel([member])
  await expect(take(member, { channel, format: 'csv' })).rejects.toMatchObject({ code: 'forbidden' })
  await expect(take(security, { channel, format: 'csv' })).rejects.toMatchObject({ code: 'not-member' })
})

test('the command names former members, marks saved CSV files, and refuses a reversed range', async () => {
  const { node } = shared
  const { api } = node.owner
  const [left, erased] = [await node.newPerson({ name: uniqueName('jörg') }), await node.newPerson()]
  await api.people.update.mutate({ id: left.id, displayName: 'Jörg "Müller"' })
  const channel = await node.newChannel([left, erased])
  for (const person of [left, erased]) await person.api.messages.post.mutate({ channel, text: 'bye' })
  await api.channels.removeMembers.mutate({ id: channel, members: [left.id] })
  await api.people.erase.mutate({ id: erased.id })

  const { result: run, configHome } = await terminal(node, ownerName, '--no-device')
  const out = join(configHome, 'out.csv')
  const exported = (...args: string[]) => run('export', '--channel', channel, ...args)
  const { out: stdout } = await exported()
  expect(stdout).toMatch(/^seq,/)
  expect(Papa.parse<string[]>(stdout.trim()).data.map(([, , from]) => from)).toEqual([
    'from',
    'Jörg "Müller"',
    'Erased person',
  ])
  await exported('--out', out)
  expect(readFileSync(out, 'utf8')).toBe(stdout)
  await exported('--out', `${out}.bom`, '--bom')
  expect(readFileSync(`${out}.bom`, 'utf8')).toBe(`\ufeff${stdout}`)
  expect(await exported('--to', '2099-02-31')).toMatchObject({ code: 0, out: stdout })
  expect((await exported('--bom')).out).toBe(`\ufeff${stdout}`)
  expect(await exported('--from', '2026-03-02', '--to', '2026-03-01')).toMatchObject({ code: 2, out: '' })
  await expect(api.messages.export.mutate({ channel, from: 2, to: 1 })).rejects.toMatchObject({
    code: 'bad-request',
  })
  await expect(api.audit.search.query({ from: 2, to: 1 })).rejects.toMatchObject({ code: 'bad-request' })
  // His current name also finds the events that recorded only his ID or login name.
  const { rows } = await api.audit.search.query({ text: 'JÖRG "MÜLLER"' })
  expect(rows.map(({ action }) => action)).toEqual(expect.arrayContaining(['person.updated', 'person.added']))
  expect(rows.filter((row) => !JSON.stringify(row).includes(left.id))).toEqual([])
})

test('an erased name leaves the notices, at the core and at an edge node', async () => {
  const { node } = shared
  const { api } = node.owner
  const [operator, kaja] = [await node.newPerson({ role: 'operator' }), await node.newPerson()]
  const { name } = await node.newPerson()
  await api.people.update.mutate({ id: kaja.id, displayName: 'Kaja Lindqvist' })
  const edge = await shared.edge()
  const reader = await edge.node.signIn(name)
  const channel = await node.newChannel([reader])
  await operator.api.channels.addMembers.mutate({ id: channel, members: [kaja.id] })
  const historyOf = async ({ api }: Person) => JSON.stringify(await api.messages.page.query({ channel }))
  for (const person of [node.owner, reader]) await expect.poll(() => historyOf(person)).toContain('Lindqvist')
  await api.people.erase.mutate({ id: kaja.id })
  for (const person of [node.owner, reader]) {
    await expect.poll(() => historyOf(person)).toContain('added Erased person')
    expect(await historyOf(person)).not.toContain('Lindqvist')
  }
})

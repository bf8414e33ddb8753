import { expect, vi } from 'vitest'
import type { Person, sharedNode } from './harness.ts'
import type { RawClient } from './raw-client.ts'

/** 2 connected members of an empty private channel. */
interface Pair {
  node: ReturnType<typeof sharedNode>['node']
  anna: Person
  ben: Person
  channel: string
  a: RawClient
  b: RawClient
}

const refusedWith = (code: string) => expect.objectContaining({ code })

/** Compares the paged members and receipts with the whole lists, and checks who may read them. */
export async function checkMemberPages({ node, anna, ben, channel, a, b }: Pair): Promise<void> {
  const { channels, messages } = anna.api
  await a.say(channel, 'first')
  await a.say(channel, 'second')
  b.send({ t: 'mark', channel, delivered: 2, read: 1 })
  await a.next('marks', (receipts) => receipts.person === ben.id && receipts.read === 1)
  const eve = await node.newPerson()
  await expect(eve.api.channels.members.query({ id: channel })).rejects.toEqual(refusedWith('not-found'))
  await expect(eve.api.messages.receipts.query({ channel })).rejects.toEqual(refusedWith('not-member'))
  await expect(eve.api.messages.receiptCounts.query({ channel, seqs: [1] })).rejects.toEqual(
    refusedWith('not-member'),
  )
  const chat = await node.raw()
  await chat.next('hello')
  chat.send({ t: 'auth', token: ben.token, memberChanges: false })
  await chat.next('ready')
  const added = await node.owner.api.channels.addMembers.mutate({
    id: channel,
    members: [eve.id],
    omitMembers: true,
  })
  await b.next('channel', (frame) => frame.change === 'updated' && frame.channel.head >= 2)
  await a.say(channel, 'third')
  await chat.next('entry', ({ body }) => body === 'third')
  expect(chat.all('channel')).toEqual([])
  await node.owner.api.people.update.mutate({ id: eve.id, displayName: 'Aaron Abel' })
  const { members } = await channels.get.query({ id: channel })
  const names = members.map(({ name }) => name)
  expect(names).toEqual(names.toSorted())
  expect((await channels.members.query({ id: channel, limit: 1 })).rows).toMatchObject([{ id: eve.id }])
  const total = members.length
  expect(added).toMatchObject({ members: [], memberCount: total })
  expect(await channels.members.query({ id: channel, offset: 1, limit: 2 })).toEqual({
    rows: members.toSorted((x, y) => x.displayName.localeCompare(y.displayName)).slice(1, 3),
    total,
  })
  expect(await channels.members.query({ id: channel, text: eve.name })).toMatchObject({
    rows: [{ id: eve.id }],
  })
  expect((await channels.get.query({ id: channel, maxMembers: 1 })).members).toMatchObject([{ id: anna.id }])
  // The sender's own receipt is stored a moment after the message.
  const expectSameReceipts = async () =>
    expect(new Set((await messages.receipts.query({ channel })).rows)).toEqual(
      new Set(await messages.marks.query({ channel })),
    )
  await vi.waitFor(expectSameReceipts, { timeout: 30_000 })
  // The sender and the later member are not recipients.
  const waiting = total - 3
  expect(await messages.receiptCounts.query({ channel, seqs: [1, 2, 99] })).toEqual([
    { seq: 1, read: 1, delivered: 0, waiting },
    { seq: 2, read: 0, delivered: 1, waiting },
  ])
  expect(await messages.receipts.query({ channel, seq: 2, state: 'delivered' })).toMatchObject({
    rows: [{ person: ben.id }],
    total: 1,
  })
  await expect(messages.receipts.query({ channel, seq: 99 })).rejects.toEqual(refusedWith('not-found'))
  await expect(messages.receipts.query({ channel, state: 'read' })).rejects.toEqual(
    refusedWith('bad-request'),
  )
}

import type { ChannelDetail } from '@holdfast/api/contract/channels'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { createElement } from 'react'
import { renderToString } from 'react-dom/server'
import { expect, test } from 'vitest'
import { trpc } from '../../lib/api.ts'
import { type Session, SessionContext } from '../../session/use-session.ts'
import type { Messaging } from '../messaging.ts'
import { MessagingContext } from '../use-messaging.tsx'
import { detailInput } from './member-pages.ts'
import { countsOf, type MemberReceipt, type Receipts, receipts, receiptText } from './receipts.ts'
import { receiptsInput, useReceipts } from './use-members.ts'

const textOf = (lists: Receipts) => receiptText(countsOf(lists))
const Receipt = () => textOf(receipts(useReceipts('c') as MemberReceipt[], { seq: 1, from: 'me', at: 100 }))

test('regression: receipts count neither programs nor later joiners', () => {
  const client = new QueryClient()
  const members = [
    { id: 'reader', read: 1 },
    { id: 'absent' },
    { id: 'boiler', isProgram: true },
    { id: 'newcomer', joinedAt: 101, read: 1 },
  ].map((member) => ({ joinedAt: 1, delivered: 0, read: 0, ...member }))
  client.setQueryData(trpc.channels.membership.queryKey(detailInput('c')), { members } as ChannelDetail)
  client.setQueryData(
    trpc.messages.marks.queryKey(receiptsInput('c')),
    members.map((each) => ({ ...each, person: each.id, name: '' })),
  )
  const value = { state: { receipts: new Map() } } as unknown as Messaging
  const receipt = createElement(MessagingContext, { value }, createElement(Receipt))
  const page = createElement(SessionContext, { value: { personId: 'me' } as Session }, receipt)
  expect(renderToString(createElement(QueryClientProvider, { client }, page))).toBe('Read by 1 of 2')
})

import { EventEmitter } from 'node:events'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { Socket } from 'node:net'
import { rates, shares } from '@holdfast/api/contract/budgets'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { afterEach, expect, test, vi } from 'vitest'
import { createLogger } from '../../platform/logger.ts'
import { throughEdge } from '../../platform/networks.ts'
import { Budgets } from '../../services/messaging/budgets/budgets.ts'
import { TestClock } from '../../trust/clock-fixture.ts'
import { testCaller } from '../http-fixture.ts'
import { tellAddress } from '../server/client-address.ts'
import { Admission } from './admission.ts'
import { addressScale, httpBounds } from './bounds.ts'

afterEach(() => void vi.useRealTimers())

test('of many refused calls of one person only so many are answered, until those answers are gone; the others are cut late', async () => {
  vi.useFakeTimers()
  const clock = new TestClock()
  const budgets = new Budgets({ clock, logger: createLogger({ level: 'silent' }), factorOf: () => 1 })
  const admission = new Admission({ budgets, clock, countsAddresses: true })
  const error = new HoldfastError('rate-limited', 'too much', { retryAfterMs: 0 })
  let cut = 0
  const request = { destroy: () => (cut += 1) } as unknown as IncomingMessage
  const refuse = async () => {
    const [response, before] = [new EventEmitter(), cut]
    const held = admission.holdBack(request, response as ServerResponse, { caller: testCaller(), error })
    expect(cut).toBe(before)
    await vi.advanceTimersByTimeAsync(httpBounds.refusalMs)
    return { response, isAnswered: await held }
  }
  const refused = []
  for (let i = 0; i < shares.heldBack.atOnce; i++) refused.push(await refuse())
  expect([refused.every(({ isAnswered }) => isAnswered), cut]).toEqual([true, 0])
  expect([(await refuse()).isAnswered, cut]).toEqual([false, 1])
  refused[0]?.response.emit('close')
  expect([(await refuse()).isAnswered, cut]).toEqual([true, 1])
})

test('an address has only so many connections that say nothing', () => {
  const clock = new TestClock()
  const budgets = new Budgets({ clock, logger: createLogger({ level: 'silent' }), factorOf: () => 1 })
  const admission = new Admission({ budgets, clock, countsAddresses: true })
  const held = Array.from({ length: shares.silentConnections.atOnce }, () => admission.holdSilent('10.0.0.1'))
  expect(held).not.toContain(null)
  expect(admission.holdSilent('10.0.0.1')).toBeNull()
  expect(admission.holdSilent('10.0.0.2')).not.toBeNull()
  held[0]?.()
  expect(admission.holdSilent('10.0.0.1')).not.toBeNull()
})

test('a higher maxConnectionsPerAddress raises the quota of new connections', () => {
  const clock = new TestClock()
  const budgets = new Budgets({ clock, logger: createLogger({ level: 'silent' }), factorOf: () => 1 })
  const admission = new Admission({ budgets, clock, countsAddresses: true, addressScale: addressScale(4000) })
  const taken = Array.from({ length: 4100 }, () => admission.takeConnection('10.0.0.1'))
  expect([taken[3999], taken[4099]]).toEqual([true, false])
})

test('regression: clients of an edge node that runs on this machine have the budgets of their addresses', () => {
  const clock = new TestClock()
  const budgets = new Budgets({ clock, logger: createLogger({ level: 'silent' }), factorOf: () => 1 })
  const admission = new Admission({ budgets, clock, countsAddresses: true })
  const isCounted = (client: string, remote: string) => {
    const socket = new Socket()
    tellAddress(socket, throughEdge(client, { remote, name: 'pier' }))
    const response = Object.assign(new EventEmitter(), { socket: null, setHeader: () => {} })
    const before = budgets.exceeded.requests
    try {
      for (let i = 0; i < 2 * rates.requests.burst; i++)
        admission.takeOpen({ socket } as IncomingMessage, response as unknown as ServerResponse)
    } catch {
      // It is over the budget.
    }
    return budgets.exceeded.requests > before
  }
  expect(isCounted('10.0.0.1', '127.0.0.1')).toBe(true)
  expect(isCounted('', '127.0.0.1')).toBe(true)
  expect(isCounted('127.0.0.1', '10.0.0.2')).toBe(true)
  expect(isCounted('127.0.0.1', '127.0.0.1')).toBe(false)
})

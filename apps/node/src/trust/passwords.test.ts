import { HoldfastError } from '@holdfast/api/contract/errors'
import { hash } from '@node-rs/argon2'
import { describe, expect, it } from 'vitest'
import { createLogger } from '../platform/logger.ts'
import { Passwords, passwordLimits, type Rank } from './passwords.ts'

const who = { who: 'a' }
/** For tests of the queue, which need many verifications but not their cost. */
const cheapHash = await hash('another', { memoryCost: 8, timeCost: 1 })

function start(): Passwords & AsyncDisposable {
  const passwords = new Passwords(createLogger({ level: 'silent' }))
  return Object.assign(passwords, { [Symbol.asyncDispose]: () => passwords.stop() })
}

describe('Passwords', () => {
  it('serves people who are known before strangers who came earlier', async () => {
    await using passwords = start()
    const order: string[] = []
    const ask = (rank: Rank) =>
      passwords.verify(cheapHash, 'x', { rank, who: 'a' }).then(() => order.push(rank))
    await Promise.all([ask('stranger'), ask('stranger'), ask('stranger'), ask('known')])
    expect(order).toEqual(['stranger', 'known', 'stranger', 'stranger'])
  })

  it('hashes with argon2id at the parameters of OWASP and verifies', async () => {
    await using passwords = start()
    const stored = await passwords.hash('four random words here', 'a')
    expect(stored).toMatch(/^\$argon2id\$v=19\$m=19456,t=2,p=1\$/)
    expect(await passwords.hash('four random words here', 'a')).not.toBe(stored)
    expect(await passwords.verify(stored, 'four random words here', who)).toBe(true)
    expect(await passwords.verify(stored, 'four random words Here', who)).toBe(false)
    expect(await passwords.verify(stored, '', who)).toBe(false)
    expect(passwords.needsRehash(stored)).toBe(false)
  })

  it('takes the same text in composed and decomposed form for the same password', async () => {
    await using passwords = start()
    const stored = await passwords.hash('Zo\u00eb mag K\u00e4se', 'a')
    expect(await passwords.verify(stored, 'Zoe\u0308 mag Ka\u0308se', who)).toBe(true)
  })

  it('answers false for a person without a hash, after the work of a real one', async () => {
    await using passwords = start()
    expect(await passwords.verify(null, 'anything', who)).toBe(false)
    expect(await passwords.verify(null, '', who)).toBe(false)
  })

  it('wants a new hash for weaker or other parameters', async () => {
    await using passwords = start()
    const weak = await hash('x', { memoryCost: 8 * 1024, timeCost: 2, parallelism: 1 })
    const otherKind = await hash('x', { memoryCost: 19 * 1024, timeCost: 2, parallelism: 1, algorithm: 1 })
    expect([weak, otherKind].map((stored) => passwords.needsRehash(stored))).toEqual([true, true])
    expect(await passwords.verify(weak, 'x', who)).toBe(true)
  })

  it('refuses with busy beyond its bounds, and works on afterwards', async () => {
    await using passwords = start()
    const bound = 1 + passwordLimits.waitingHashes
    const results = await Promise.allSettled(
      Array.from({ length: bound + 3 }, () => passwords.verify(cheapHash, 'x', { rank: 'stranger', ...who })),
    )
    const refused = results.filter((result) => result.status === 'rejected')
    expect(refused).toHaveLength(3)
    for (const { reason } of refused) {
      expect(reason).toBeInstanceOf(HoldfastError)
      expect(reason.code).toBe('busy')
    }
    expect(await Promise.all([1, 2, 3, 4].map(() => passwords.verify(cheapHash, 'x', who)))).toEqual([
      false,
      false,
      false,
      false,
    ])
  })

  it('regression: has a turn for everybody while one asks without end', async () => {
    await using passwords = start()
    const order: string[] = []
    const ask = (name: string) =>
      passwords.verify(cheapHash, 'x', { who: name }).then(
        () => order.push(name),
        () => order.push(`no ${name}`),
      )
    const all = Array.from({ length: 3 * passwordLimits.waitingHashes }, () => ask('eve'))
    await Promise.all([ask('anna'), ask('ben')])
    expect(order.filter((name) => name !== 'no eve')).toEqual(['eve', 'eve', 'anna', 'ben'])
    await Promise.all(all)
  })

  it('gives its turn to the next when a hash fails', async () => {
    await using passwords = start()
    const broken = Array.from({ length: 4 }, () => passwords.verify('not a hash', 'x', who))
    for (const result of await Promise.allSettled(broken)) expect(result.status).toBe('rejected')
    expect(await passwords.verify(cheapHash, 'x', who)).toBe(false)
  })
})

import { describe, expect, it } from 'vitest'
import { domainFor, domainSchema, hostOf, publicNamesSchema } from './domain.ts'

describe('a facility’s domain', () => {
  it.each([
    ['Kaldvik', 'kaldvik.internal'],
    ['Port of Kaldvik', 'port-of-kaldvik.internal'],
    ['Nørdland’s Sykehus', 'nordlands-sykehus.internal'],
    ['Straße 7', 'strasse-7.internal'],
    ['医院', 'xn--ekrs67m.internal'],
    ['xn--abc', 'xn-abc.internal'],
    ['🚢', 'holdfast.internal'],
    ['A'.repeat(100), `${'a'.repeat(63)}.internal`],
  ])('is made of the name %s', (facility, domain) => {
    expect(domainFor(facility)).toBe(domain)
    expect(domainSchema.parse(domain)).toBe(domain)
  })

  it('holds a name for every node', () => {
    expect(hostOf('server_room.1', 'kaldvik.internal')).toBe('server-room-1.kaldvik.internal')
    expect(hostOf('マスト', 'kaldvik.internal')).toMatch(/^xn--[a-z0-9-]+\.kaldvik\.internal$/)
    expect(hostOf('···', 'kaldvik.internal')).toBe('node.kaldvik.internal')
  })

  it.each([
    ['Kaldvik.Internal', 'kaldvik.internal'],
    ['süd.home.arpa', 'xn--sd-xka.home.arpa'],
    ['chat.example.org.', 'chat.example.org'],
  ])('may be written as %s', (text, domain) => expect(domainSchema.parse(text)).toBe(domain))

  it.each([
    ['kaldvik', 'such as kaldvik.internal'],
    ['kald vik.internal', 'such as kaldvik.internal'],
    ['a_b.internal', 'such as kaldvik.internal'],
    [`${'a.'.repeat(100)}internal`, '180'],
    ['internal', 'kaldvik.internal'],
    ['home.arpa', 'kaldvik.home.arpa'],
    ['10.0.0.1', 'not an ip address'],
    ['kaldvik.local', 'use .internal'],
  ])('cannot be %s', (text, why) => {
    expect(domainSchema.safeParse(text).error?.issues[0]?.message.toLowerCase()).toContain(why)
  })
})

describe('names on the internet', () => {
  it('may be hosts, addresses and small networks', () => {
    const names = ['chat.example.org', '192.0.2.7', '2001:db8::7', '192.0.2.0/24', '2001:db8::/48']
    expect(publicNamesSchema.parse(names)).toEqual(names)
  })

  it.each(['0.0.0.0/0', '10.0.0.0/7', '::/0', 'org', 'a b'])('cannot be %s', (name) =>
    expect(publicNamesSchema.safeParse([name]).success).toBe(false),
  )
})

import { inflateSync } from 'node:zlib'
import { channelCreate } from '@holdfast/api/contract/channels'
import { bodySchema } from '@holdfast/api/contract/frames'
import { groupCreate } from '@holdfast/api/contract/groups'
import { personAdd } from '@holdfast/api/contract/people'
import { allowed, mayDecideDeviceOf } from '@holdfast/api/contract/policy'
import { sourceRule } from '@holdfast/api/contract/source-rules'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { Matcher } from '../services/alarms/rules/match.ts'
import { checkPassword } from '../trust/password-rules.ts'
import { channelConversations, directChats } from './conversations.ts'
import { equipment } from './equipment.ts'
import { channels, demoPassword, directs, facilityName, groups, otherDevices, people } from './facility.ts'
import { authorsOf } from './history/chat-history.ts'
import { deciderOf } from './history/people-history.ts'
import { Canvas } from './images/canvas.ts'
import { berthPlan, tideChart } from './images/charts.ts'
import { containerDoors, containerSide } from './images/container.ts'
import { harbour } from './images/harbour.ts'
import { misspelt, seededRandom, spoken, weatherReport } from './wording.ts'

const names = new Set(people.map((person) => person.name))
const every = [...Object.values(channelConversations).flat(), ...directChats]

describe('the facility', () => {
  it('names only people and groups that it has, each once', () => {
    expect(names.size).toBe(people.length)
    const groupNames = new Set(groups.map((group) => group.name))
    const mentioned = [
      ...channels.flatMap((channel) => [channel.by, ...channel.members, ...(channel.posters ?? [])]),
      ...directs.flat(),
      ...otherDevices.map((device) => device.person),
    ]
    expect(mentioned.filter((name) => !names.has(name))).toEqual([])
    const usedGroups = [
      ...people.flatMap((person) => person.groups),
      ...channels.flatMap((channel) => channel.groups),
    ]
    expect(usedGroups.filter((name) => !groupNames.has(name))).toEqual([])
  })

  it('would pass the border like what anybody types', () => {
    for (const { name, displayName, role } of people)
      personAdd.parse({ name, displayName, role, password: demoPassword })
    for (const { name, kind, topic, retentionDays } of channels)
      channelCreate.parse({ name, kind, topic, retentionDays })
    for (const group of groups) groupCreate.parse(group)
    checkPassword(demoPassword, { minLength: 12, notEqualTo: [facilityName, ...names] })
  })

  it('lets only those talk whose role may', () => {
    const roleOf = new Map(people.map((person) => [person.name, person.role]))
    const authors = [...channels.flatMap(authorsOf), ...directs.flat()]
    expect(authors.filter((name) => !allowed('frame.send', roleOf.get(name) ?? null))).toEqual([])
  })

  it('has somebody else decide about every device, however the seed falls', () => {
    const holders = [
      ...people.flatMap(({ name, device }) => (device ? [name] : [])),
      ...otherDevices.map((d) => d.person),
    ]
    const roleOf = (name: string) => people.find((person) => person.name === name)?.role ?? 'member'
    for (const holder of holders)
      for (const first of ['elin', 'tomasz']) {
        const decider = deciderOf(holder, first)
        expect(decider).not.toBe(holder)
        expect(mayDecideDeviceOf(roleOf(decider), roleOf(holder)), `${decider} of ${holder}`).toBe(true)
      }
  })

  it('has something to say in every channel of people', () => {
    expect(channels.filter((channel) => channel.weight > 0 && !channelConversations[channel.name])).toEqual(
      [],
    )
  })
})

describe('the equipment', () => {
  it('rings for its fault, clears it, and does not ring for its status', () => {
    for (const { name, rules, status, fault } of equipment) {
      const outcome = (text: string) => {
        const matcher = new Matcher({ text, priority: 'normal' })
        return rules.find((rule) => matcher.matches(sourceRule.parse(rule)))
      }
      if (status) expect(outcome(status(0))?.do, name).toMatch(/^(ignore|post)$/)
      if (fault === undefined) continue
      expect(outcome(fault.text), name).toMatchObject({ do: 'ring', key: fault.key })
      expect(outcome(fault.allClear), name).toMatchObject({ do: 'clear', key: fault.key })
    }
  })
})

describe('the images', () => {
  it('encodes a PNG whose edges are anti-aliased and clipped', () => {
    const canvas = new Canvas()
    canvas.rect(-5, -5, 6.5, 6, 0xff8000)
    const png = canvas.toPng()
    expect(png.toString('latin1', 1, 4)).toBe('PNG')
    const pixels = inflateSync(png.subarray(png.indexOf('IDAT') + 4))
    expect(pixels).toHaveLength(canvas.height * (1 + 3 * canvas.width))
    expect([...pixels.subarray(1, 10)]).toEqual([255, 128, 0, 128, 64, 0, 0, 0, 0])
    expect(pixels.subarray(10).every((byte) => byte === 0)).toBe(true)
  })

  it('stays small enough for the chat to show each image without a preview', () => {
    for (const draw of [harbour, containerSide, containerDoors, berthPlan, tideChart])
      expect(draw(Date.now()).toPng().length, draw.name).toBeLessThan(128 * 1024)
  })
})

describe('what is said', () => {
  it('can be filled in and sent, whatever chance brings', async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...every), fc.integer(), (conversation, seed) => {
        const lines = spoken(conversation, seededRandom(seed))
        expect(lines).toHaveLength(conversation.length)
        expect(lines[0]?.answersLineBefore).toBe(false)
        for (const { text } of lines) {
          bodySchema.parse(text)
          expect(text).not.toMatch(/[{}]/)
          expect(misspelt(text)).not.toBe(text)
        }
      }),
    )
  })

  it('says the same for the same seed, and the same of one thing in a conversation', () => {
    const conversation = ['a {vessel} at berth {berth}', 'b>! {vessel} and {vessel2}']
    const once = spoken(conversation, seededRandom(7))
    expect(spoken(conversation, seededRandom(7))).toEqual(once)
    const vessel = once[0]?.text.split(' at berth')[0]
    expect(once[1]?.text.startsWith(`${vessel} and `)).toBe(true)
    expect(once[1]?.text).not.toBe(`${vessel} and ${vessel}`)
    expect(once[1]).toMatchObject({ author: 'b', priority: 'high', answersLineBefore: true })
  })

  it('names a line that it cannot read, and a blank that it does not know', () => {
    expect(() => spoken(['hello'], seededRandom(1))).toThrow('This line has no speaker: hello')
    expect(() => spoken(['a {ship}'], seededRandom(1))).toThrow('{ship}')
  })

  it('reports weather that changes little in half an hour', async () => {
    const wind = (report: string) => Number(/Wind \w+ (-?[\d.]+) m/.exec(report)?.[1])
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 4e12 }), (at) => {
        const [now, later] = [wind(weatherReport(at)), wind(weatherReport(at + 1_800_000))]
        expect(Math.abs(now - later)).toBeLessThan(1.5)
        expect(now).toBeGreaterThan(0)
      }),
    )
  })
})

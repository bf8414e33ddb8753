import { limits } from '@holdfast/api/contract/limits'
import { bodyFields, inEnglish, joinTexts, msg, personValue } from '@holdfast/api/contract/node-text'
import { nodeTextFor } from '@holdfast/api/contract/node-text-schema'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { anna, any, ben, cara, olga, rollCall } from '../../../test/alarm-machine.ts'
import { dayMs, ward } from '../../../test/escalating-ward.ts'
import { undeliveredContent } from '../apply/undelivered.ts'
import { systemActor } from '../commands.ts'
import { idOf, sequenceFault } from '../machine-fixture.ts'
import { operationOf, operationText } from '../operations/codec.ts'
import { fitted, partsOf, quoteOf } from './text-parts.ts'

const note = 'Unacknowledged alarm from Panel in #ward (escalation step 1).'

test.each([
  ['remove', 'This message was deleted.'],
  ['expire', 'This message was deleted.'],
  ['edit', 'This message was changed.'],
] as const)("a duty notice loses a fault's text with its message: %s", (change, replacement) => {
  const w = ward()
  const fault = w.send('secret text')
  const quote = quoteOf(`${fault.ref.from} ${fault.ref.id}`, 'secret text')
  const { body, nodeText } = bodyFields(joinTexts(['Taken:', quote]))
  const notice = w.post({ ...operationOf({ t: 'send', id: 'notice', body }, 2, cara), data: { nodeText } })
  expect(w.body(notice)).toBe('Taken: secret text')
  if (change === 'edit') w.edit(fault, 'another text')
  else w[change](fault)
  expect(w.body(notice)).toBe(`Taken: ${replacement}`)
})

describe.each([
  ['with ID and values', { isPlain: false }],
  ['with only its English text', { isPlain: true }],
])('an escalation %s', (_, format) => {
  test.each(['remove', 'expire'] as const)('ends with its original, and so does the key: %s', (end) => {
    const w = ward()
    const original = w.send('secret text', { alarmKey: 'secret key' })
    const copy = w.copy(original, format)
    expect(w.body(copy)).toBe(`secret text\n\n${note}`)
    w[end](original)
    expect(w.body(copy)).toBe('')
    expect(w.alarm(copy).closed.reason).toBe(end === 'remove' ? 'cancelled' : 'expired')
    expect(w.stored()).not.toContain('secret')
    expect(
      w.machine.db.prepare('SELECT kind, target FROM message WHERE key >> 32 = 2 ORDER BY key DESC').get(),
    ).toEqual({ kind: 2, target: copy.seq })
    expect(w.machine.db.prepare('SELECT * FROM reference WHERE key >> 32 = 2').all()).toEqual([])
    expect(sequenceFault(w.machine.db)).toBeNull()
  })

  test('shows a correction, which needs a new acknowledgement', () => {
    const w = ward()
    const original = w.send('Give 50 mg')
    const copy = w.copy(original, format)
    w.answer(ben, copy)
    w.edit(original, 'Give 5 mg')
    expect(w.body(copy)).toBe(`Corrected: Give 5 mg\n\n${note}`)
    expect(w.stored()).not.toContain('50 mg')
    w.answer(olga, copy)
    expect(w.alarm(original)).toMatchObject({ closed: null, taken: null })
  })

  test('gets no new text after its target was removed', () => {
    const w = ward()
    const original = w.send('first')
    const copy = w.copy(original, format)
    w.setSteps([])
    w.edit(original, 'second')
    expect(w.body(copy)).not.toMatch(/first|second/)
  })

  test('loses only the deleted one of several texts, and keeps ringing', () => {
    const w = ward()
    const [first, second] = [w.send('one'), w.send('secret'), w.send('three')]
    const copy = w.copy(first, format)
    expect(w.body(copy)).toBe(`three\n• secret\n• one\n\n${note}\nIt has 3 messages.`)
    w.remove(second)
    expect(w.body(copy)).toMatch(/^three\n• .*\n• one\n\n/)
    expect(w.stored()).not.toContain('secret')
    expect(w.alarm(copy).closed).toBeNull()
  })

  test('shows the previous reading while it rings, if its only text is deleted', () => {
    const w = ward()
    const [first, second] = ['8 °C', '9 °C'].map((text) => w.send(text, { fault: { readings: true } }))
    const copy = w.copy(first, format)
    expect(w.body(copy)).toMatch(/^9 °C\n\n/)
    w.remove(second)
    expect(w.body(copy)).toMatch(/^8 °C\n\n/)
    expect(w.alarm(copy).closed).toBeNull()
  })

  test.each(['remove', 'expire'] as const)(
    'from a site is not stored after the end of its original: %s',
    (end) => {
      const w = ward()
      const original = w.send('secret')
      const queued = w.escalation(original, format)
      w[end](original)
      const { effects } = w.machine.apply([JSON.parse(operationText(queued))])
      expect(JSON.stringify(effects)).not.toContain('secret')
      expect(w.stored()).not.toContain('secret')
      expect(w.rows.open()).toEqual([])
    },
  )

  test('loses the name of an erased person', () => {
    const w = ward()
    const original = w.send('Evacuate', { ack: rollCall }, ben)
    const missing = w.copy(original, { ...format, missing: [ben] })
    const help = w.copy(original, { ...format, help: { personNo: ben } })
    w.erase()
    const source = 'alarm from Erased person in #ward (escalation step 1).'
    expect(w.body(missing)).toBe(
      `Evacuate\n\nNo answer from 1 of 1 when this was sent: Erased person.\nUnacknowledged ${source}`,
    )
    expect(w.body(help)).toBe(`Erased person needs help.\n\nEvacuate\n\nAnswer to an ${source}`)
    expect(w.stored()).not.toContain('Ida')
  })
})

test('an escalation from a site gets the correction and the erasure that it has missed', () => {
  const w = ward()
  const original = w.send('Give 50 mg', { ack: rollCall })
  const queued = w.escalation(original, { missing: [ben] })
  w.edit(original, 'Give 5 mg')
  w.erase()
  expect(w.body(w.post(queued))).toMatch(/^Corrected: Give 5 mg\n\nNo answer .*: Erased person\./)
  expect(w.stored()).not.toMatch(/50 mg|Ida/)
})

test('an escalation keeps the text of an edit that has not arrived yet', () => {
  const [site, core] = [ward(), ward()]
  const original = site.send('old')
  core.send('old')
  site.edit(original, 'new')
  expect(core.body(core.post(site.escalation(original)))).toMatch(/^new\n/)
})

test('an escalation whose original was refused rings with the newest text until the retention of that channel ends', () => {
  const [site, core] = [ward(), ward()]
  const original = site.send('Give 50 mg')
  const forward = () => {
    const queued = site.escalation(original)
    const { seq: _, ...escalates } = queued.data.escalates
    return core.post({ ...queued, writtenAt: 1, data: { ...queued.data, escalates } })
  }
  const outdated = forward()
  expect(core.alarm(outdated).closed).toBeNull()
  site.edit(original, 'Give 5 mg')
  const copy = forward()
  expect(core.stored()).not.toContain('50 mg')
  expect(core.rows.open().map(({ seq }) => seq)).toEqual([copy.seq])
  const bodyAfter = (days: number) => {
    core.passDays(days)
    core.machine.control('message.expireOrphans', {}, systemActor)
    return core.body(copy)
  }
  expect(bodyAfter(1)).toMatch(/^Give 5 mg\n/)
  expect(bodyAfter(1.1)).toBe('')
  expect(core.stored()).not.toContain('5 mg')
  expect(core.rows.open()).toEqual([])
})

test.each(['before', 'after'])(
  'an undelivered alert loses the name of a person who is erased %s it arrives',
  (order) => {
    const w = ward()
    const named = (no: number, displayName: string) => personValue({ id: idOf('p', no), displayName })
    const { body, nodeText } = bodyFields(joinTexts([named(ben, 'Berg, Ida'), named(olga, 'Olga')], ' / '))
    const operation = operationOf({ t: 'send', channel: idOf('c', 1), id: 'alert', body }, 1, cara)
    const content = undeliveredContent({ ...operation, data: { nodeText } })
    const messages = [{ ...content, from: idOf('p', cara), channel: idOf('c', 1), at: 1 }]
    if (order === 'before') w.erase()
    w.machine.control('message.setAside', { node: 'a', messages }, systemActor)
    if (order === 'after') w.erase()
    expect(w.machine.db.prepare('SELECT body FROM set_aside').pluck().all()).toEqual(['Erased person / Olga'])
    expect(w.stored()).not.toContain('Ida')
  },
)

test('an escalation follows a text that an earlier alarm of a flapping fault has carried over', () => {
  const w = ward()
  const first = w.send('secret')
  w.clear()
  const second = w.send('again')
  const copy = w.copy(second)
  expect(w.body(copy)).toMatch(/^again\n• secret\n/)
  w.remove(first)
  expect(w.body(copy)).toMatch(/^again\n• This message was deleted\.\n/)
})

test('an escalation loses the name of a deleted attachment', () => {
  const w = ward()
  const original = w.send('Look', {}, ben)
  const file = { id: idOf('f', 1), size: 9, digest: 'aa'.repeat(32), name: 'secret.jpg', type: 'a/b' }
  w.machine.control('file.add', file, { id: idOf('p', ben), name: 'ben', remote: '' })
  const reply = w.perform(ben, { t: 'send', body: 'Photo', reply: original.seq, files: [file.id] })
  const copy = w.copy(original)
  expect(w.body(copy)).toContain('Not included: secret.jpg. Open #ward or ask Berg, Ida.')
  w.remove(reply, ben)
  expect(w.body(copy)).toContain('Not included: a deleted file.')
})

test("an erasure removes a name from a node's text by ID, and from its escalation, but leaves a namesake", () => {
  const w = ward()
  const named = (no: number) => personValue({ id: idOf('p', no), displayName: 'Berg, Ida' })
  const { body, nodeText } = bodyFields(joinTexts([named(ben), named(olga)], ' / '))
  const operation = operationOf({ t: 'send', channel: idOf('c', 1), id: 'alert', body, ack: any }, 1, anna)
  const alert = { ...w.post({ ...operation, data: { ...operation.data, nodeText } }), channelNo: 1 }
  const copy = w.copy(alert)
  w.erase()
  expect(w.body(alert)).toBe('Erased person / Berg, Ida')
  expect(w.body(copy)).toBe(`Erased person / Berg, Ida\n\n${note}`)
  expect(w.alarm(copy).closed).toBeNull()
})

test('the repair removes the names that an erasure has left in escalations and alerts', () => {
  const w = ward()
  const texts = (name: string) => [
    `Unacknowledged alarm from ${name} in #ward (escalation step 1): Fire`,
    `Alert: An alarm from ${name} in a direct conversation is overdue.`,
    `Warning: ${name} holds the duty role "Nurse" now, and has no pager or chat that can sound.`,
    `Holders of the duty role "Nurse" have no pager or chat that can sound: Olga, ${name}.`,
  ]
  const posted = texts('Berg, Ida').map((body) => w.perform(cara, { t: 'send', body }))
  w.sql(`UPDATE person SET displayName = 'Erased person', status = 'erased',
    updatedAt = (SELECT at FROM applied) WHERE no = ${ben}`)
  const namesake = w.perform(cara, { t: 'send', body: texts('Berg, Ida')[0] })
  w.machine.control('person.scrubErased', {}, systemActor)
  expect(posted.map(w.body)).toEqual(texts('Erased person'))
  expect(w.body(namesake)).toContain('Berg, Ida')
})

test('a recipient, and an owner outside the channel, may delete an escalation once it is closed', () => {
  const w = ward()
  w.sql(`DELETE FROM channel_member WHERE channelId = '${idOf('c', 2)}' AND personId = '${idOf('p', olga)}'`)
  const original = w.send('text')
  const [first, second] = [w.copy(original), w.copy(original)]
  const other = w.perform(cara, { t: 'send', channelNo: 2, body: 'no escalation' })
  expect([w.remove(first, ben).code, w.remove(first, olga).code]).toEqual(['forbidden', 'not-member'])
  w.answer(ben, first)
  expect([w.remove(other, ben).code, w.remove(other, olga).code]).toEqual(['forbidden', 'not-member'])
  expect(w.remove({ channelNo: 2, seq: 999 }, olga).code).toBe('not-member')
  w.remove(first, ben)
  w.remove(second, olga)
  expect([first, second, original].map(w.body)).toEqual(['', '', 'text'])
})

test('undelivered copies end with their original, and an undelivered edit outlasts another edit', () => {
  const w = ward()
  const original = w.send('text')
  const other = w.send('other', { alarmKey: 'other' })
  const escalates = { ...original.ref, step: 1 }
  w.undelivered(anna, 'edit', { t: 'edit', seq: original.seq })
  w.undelivered(anna, 'queued-edit', { t: 'edit', queued: original.ref })
  w.undelivered(anna, 'other-edit', { t: 'edit', seq: other.seq })
  w.undelivered(anna, 'reply', { t: 'send', reply: original.seq })
  w.undelivered(cara, 'escalation', { t: 'send', escalates }, 2)
  w.undelivered(anna, 'resent', { t: 'send' })
  w.remove({ ...w.post({ ...other.operation, clientId: 'resent', data: {} }), channelNo: 1 })
  w.edit(original, 'corrected')
  expect(w.undeliveredIds()).toEqual(['edit', 'other-edit', 'queued-edit', 'reply'])
  w.remove(original)
  w.undelivered(cara, 'late-escalation', { t: 'send', escalates }, 2)
  w.undelivered(anna, 'edit', { t: 'edit', seq: original.seq })
  expect(w.undeliveredIds()).toEqual(['other-edit', 'reply'])
})

test("an undelivered message expires with its channel's retention", () => {
  const w = ward()
  w.undelivered(anna, 'expires', { t: 'send' })
  w.undelivered(anna, 'stays', { t: 'send' }, 2)
  const idsAfter = (days: number) => {
    w.passDays(days)
    w.machine.control('message.expireUndelivered', {}, systemActor)
    return w.undeliveredIds()
  }
  expect(idsAfter(1)).toEqual(['expires', 'stays'])
  expect(idsAfter(1.1)).toEqual(['stays'])
})

test('a shortened text is a valid, marked beginning that still refers to its original', async () => {
  const long = fc
    .tuple(fc.constantFrom('a', 'ä', '語', '😀', '{0}'), fc.integer({ min: 1, max: limits.bodyBytes / 2 }))
    .map(([unit, count]) => unit.repeat(count))
  await fc.assert(
    fc.property(long, long, (first, second) => {
      const whole = joinTexts([quoteOf('p a', first), msg`Corrected: ${quoteOf('p b', second)}`], '\n')
      const text = fitted(whole)
      const english = inEnglish(text)
      expect(Buffer.byteLength(english)).toBeLessThanOrEqual(limits.bodyBytes)
      expect(
        english === inEnglish(whole) ||
          (english.endsWith('…') && inEnglish(whole).startsWith(english.slice(0, -1))),
      ).toBe(true)
      expect(partsOf(nodeTextFor(english, text)).some((part) => part.quotes === 'p a')).toBe(true)
    }),
    { seed: 72, numRuns: 100 },
  )
})

describe('the person who took an alarm through its escalation', () => {
  function taken(frame = {}) {
    const w = ward()
    const original = w.send('Give 50 mg', frame)
    const copy = w.copy(original)
    w.answer(ben, copy)
    const sql =
      'SELECT body FROM message WHERE key >> 32 = 2 AND key > ? AND kind = 0 AND priority = 2 ORDER BY key'
    const told = () =>
      w.machine.db
        .prepare(sql)
        .pluck()
        .all(2 * 2 ** 32 + copy.seq)
    return { ...w, original, told }
  }
  const about = 'An escalated alarm from Panel in #ward was'

  test('gets a correction as an urgent message, which outlasts an acknowledgement but not a deletion', () => {
    const w = taken()
    const edit = w.edit(w.original, 'Give 5 mg')
    expect(w.alarm(w.original)).toMatchObject({ closed: null, step: 1 })
    w.answer(olga, w.original, { shown: edit.ref.id })
    expect(w.told()).toEqual([`Corrected: Give 5 mg\n\n${about} corrected.`])
    w.remove(w.original)
    expect(w.told()).toEqual(['', `${about} deleted.`])
    expect(w.stored()).not.toContain(' mg')
    expect(sequenceFault(w.machine.db)).toBeNull()
  })

  test('gets the correction of a roll call, whose deadline starts again', () => {
    const w = taken({ ack: rollCall })
    w.edit(w.original, 'Give 5 mg')
    expect([w.alarm(w.original).step, w.told()]).toEqual([0, [`Corrected: Give 5 mg\n\n${about} corrected.`]])
  })

  test('learns of a correction without its text after their target was removed', () => {
    const w = taken()
    w.setSteps([])
    w.edit(w.original, 'Give 5 mg')
    expect(w.told()).toEqual([`${about} corrected.`])
  })

  test.each([{}, { alarmKey: undefined }])('learns of its cancellation once: %o', (frame) => {
    const w = taken(frame)
    for (const _ of [1, 2]) w.perform(anna, { t: 'cancelAlarm', seq: w.original.seq })
    expect(w.told()).toEqual([`${about} cancelled.\n\nGive 50 mg`])
  })

  test('is not rung for the deletion of an alarm that ended a day ago', () => {
    const w = taken({ alarmKey: undefined })
    w.wait(dayMs)
    w.remove(w.original)
    expect(w.told()).toEqual([])
  })
})

describe.each(['remove', 'expire'] as const)('a grouped alarm that loses its first message: %s', (end) => {
  function grouped(texts: string[]) {
    const w = ward()
    const [first, second] = texts.map((text) => w.send(text))
    const loseFirst = () => {
      if (end === 'remove') return w.remove(first)
      w.passDays(3)
      w.machine.control('channel.expire', { id: idOf('c', 1), floor: second.seq }, systemActor)
    }
    return { ...w, first, second, loseFirst }
  }

  test('keeps ringing and escalating with the later text, and ends with it', () => {
    const w = grouped(['Gas sensor test', 'Evacuate'])
    const copy = w.copy(w.first)
    w.send('A note', { ack: undefined })
    w.loseFirst()
    expect(w.alarm(w.second)).toMatchObject({ state: 'ringing', alarmKey: 'k' })
    expect([w.text(w.first), w.alarm(copy).closed]).toEqual(['Evacuate', null])
    expect(w.body(w.copy(w.first))).toMatch(/^Evacuate\n\n/)
    expect(w.stored()).not.toContain('sensor')
    w[end](w.second)
    expect([w.rows.open(), w.rows.latestWithKey({ channelNo: 1, senderNo: anna }, 'k')]).toEqual([
      [],
      undefined,
    ])
    expect(w.stored()).not.toContain('Evacuate')
  })

  test.each(['seq', 'ID'])('is still answered by the %s of that message', (by) => {
    const w = grouped(['Gas sensor test', 'Evacuate'])
    const copy = w.copy(w.first)
    w.loseFirst()
    const target = by === 'ID' && { seq: 0, queued: { from: w.first.ref.from, id: w.first.ref.id } }
    expect(w.answer(ben, w.first, target).code).toBe('conflict')
    expect(w.answer(ben, w.first, { ...target, shown: w.second.ref.id }).code).toBeUndefined()
    expect(w.alarm(w.first).state).toBe('taken')
    expect(w.body(copy)).toMatch(/^Evacuate\n/)
    w.perform(anna, { t: 'cancelAlarm', seq: w.first.seq })
    expect(w.alarm(w.first).state).toBe('ended')
  })

  test('stays taken with the text of a repeat, until its all-clear', () => {
    const w = grouped(['Pump off', 'Pump off'])
    w.answer(ben, w.first)
    w.loseFirst()
    expect([w.text(w.first), w.rows.takenBetween(1, 0, Infinity).length]).toEqual(['Pump off', 1])
    w.clear()
    expect(w.alarm(w.first).state).toBe('ended')
  })

  test('ends if its later text was deleted before', () => {
    const w = grouped(['Gas sensor test', 'Evacuate'])
    w.remove(w.second)
    expect(w.text(w.first)).toBe('Gas sensor test')
    w.loseFirst()
    expect(w.alarm(w.first)).toMatchObject({ state: 'ended', alarmKey: null })
  })
})

test("a site's queued deletions end a grouped alarm only with its last report", () => {
  const w = ward()
  const reports = [w.send('Gas sensor test'), w.send('Evacuate')]
  const overlay = w.overlay()
  const states = reports.map(({ seq }) => {
    const frame = { t: 'delete', channel: idOf('c', 1), id: `delete-${seq}`, seq }
    overlay.apply({ ...operationOf(frame, 1, anna), at: dayMs })
    return overlay.get(w.alarm(reports[0]).id).state
  })
  expect(states).toEqual(['ringing', 'ended'])
})

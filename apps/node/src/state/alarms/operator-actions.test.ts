import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { anna, any, ben, facility, minute, olga, rollCall } from '../../../test/alarm-machine.ts'
import { cases } from '../../../test/effort.ts'
import { seedOr } from '../../../test/seed.ts'
import { idOf } from '../machine-fixture.ts'
import { operationText } from '../operations/codec.ts'
import { reopenId, revisionOf, timerOf } from './alarm.ts'
import { offeredActions } from './alarm-offers.ts'
import { clearingFields, mayManage, sharedAlarmView } from './alarm-view.ts'

/** Olga manages the channel, and ben is a member. */
function site() {
  const f = facility()
  const act = (by, t, { channelNo, seq }, fields = {}) => f.perform(by, { t, channelNo, seq, ...fields })
  const retry = ({ operation, at }) => f.machine.apply([JSON.parse(operationText(operation))], at).outcomes[0]
  const markSafe = (sent, personNo, fields = {}) =>
    act(olga, 'markSafe', sent, { person: idOf('p', personNo), ...fields })
  const answered = (sent) => f.rows.acknowledgements(f.alarm(sent).id).map(({ personNo }) => personNo)
  const offers = (sent, personNo, now = sent.at) => {
    const { directory } = f.machine.machine
    const alarm = f.alarm(sent)
    return offeredActions({ directory, source: f.rows, now }, alarm, personNo, {
      ...{ text: 'Text', isOverdue: false, canManage: mayManage(directory, alarm, personNo) },
      ...clearingFields(directory, { alarm, reopensAt: undefined }, personNo),
      mine: f.rows.hasAcknowledged(alarm.id, personNo) ? 'acknowledged' : 'waiting',
    })
  }
  return { ...f, act, retry, markSafe, answered, offers }
}

test('an alarm names the person who marked it as cleared, but not a source', () => {
  const { send, answer, act, alarm, clear, machine } = site()
  const content = { text: '', files: [], earlierTexts: [], nodeTexts: [] }
  const facts = { ...content, remainingMs: 0, recipients: 2, acknowledged: 1 }
  const clearedBy = (sent) => sharedAlarmView(machine.machine.directory, alarm(sent), facts).clearedBy?.person
  const first = send('Pump 1')
  answer(ben, first)
  act(olga, 'clearAlarm', first)
  const second = send('Pump 1')
  answer(ben, second)
  clear()
  expect([first, second].map(clearedBy)).toEqual([idOf('p', olga), undefined])
})

describe('hand back', () => {
  test.each(['k', undefined])('rings again with a new deadline, with the key %s', (alarmKey) => {
    const { send, answer, act, alarm, answered, retry } = site()
    const sent = send('Pump 1', { alarmKey })
    answer(ben, sent)
    const taken = alarm(sent)
    const handedBack = act(ben, 'handBackAlarm', sent)
    expect(alarm(sent)).toMatchObject({ state: 'ringing', taken: null, handedBack: { personNo: ben } })
    expect([alarm(sent).revision, answered(sent)]).toEqual([reopenId(taken), []])
    expect(timerOf(alarm(sent))).not.toBe(timerOf(taken))
    answer(ben, sent)
    expect(retry(handedBack).value).toMatchObject({ duplicate: true })
    expect(alarm(sent).taken?.personNo).toBe(ben)
  })

  test('is for the taker and the managers, until the fault is over or replaced', () => {
    const { send, answer, act, clear, offers } = site()
    const sent = send('Pump 1')
    answer(olga, sent)
    expect([offers(sent, ben), act(ben, 'handBackAlarm', sent).code]).toEqual([['clear'], 'forbidden'])
    const next = send('Pump 1 burns')
    expect(act(olga, 'handBackAlarm', sent).code).toBe('conflict')
    answer(ben, next)
    expect(offers(next, olga)).toEqual(['clear', 'handBack'])
    clear()
    expect([offers(next, ben), act(ben, 'handBackAlarm', next).code]).toEqual([[], 'conflict'])
  })

  test('of an event is offered for 1 hour', () => {
    const { send, answer, offers } = site()
    const sent = send('Call, room 12', { alarmKey: undefined })
    const { at } = answer(ben, sent)
    expect([59, 60].map((minutes) => offers(sent, ben, at + minutes * minute))).toEqual([['handBack'], []])
  })

  test('of an escalation hands back its original', () => {
    const { send, answer, act, alarm, escalate, offers } = site()
    const sent = send('Pump 1')
    const copy = escalate(sent)
    answer(ben, copy)
    expect(offers(copy, ben)).toEqual(['handBack'])
    act(ben, 'handBackAlarm', copy)
    expect([alarm(sent).state, alarm(sent).step, offers(copy, ben)]).toEqual(['ringing', 0, []])
  })
})

describe('escalate now', () => {
  test('2 people who saw the same step request 1 step, and a retry none', () => {
    const { send, act, alarm, escalate, retry } = site()
    const sent = send('Pump 1')
    const first = act(ben, 'escalateAlarm', sent)
    act(olga, 'escalateAlarm', sent)
    const copy = escalate(sent)
    act(olga, 'escalateAlarm', sent, { step: 0 })
    retry(first)
    expect(alarm(sent).escalatedEarly).toMatchObject({ personNo: ben, step: 1 })
    act(olga, 'escalateAlarm', copy)
    expect(alarm(sent).escalatedEarly).toMatchObject({ personNo: olga, step: 2 })
  })

  test('is refused for a taken alarm, and ends with its deadline', () => {
    const { send, act, alarm, answer } = site()
    const sent = send('Pump 1')
    act(ben, 'escalateAlarm', sent)
    answer(ben, sent)
    expect(act(olga, 'escalateAlarm', sent).code).toBe('conflict')
    act(ben, 'handBackAlarm', sent)
    expect(alarm(sent).escalatedEarly).toBeNull()
  })

  test('of a roll call is for its leaders', () => {
    const { send, act } = site()
    const sent = send('Fire', { ack: rollCall })
    expect([ben, olga].map((by) => act(by, 'escalateAlarm', sent).code)).toEqual(['forbidden', undefined])
  })
})

describe('seen safe', () => {
  test('completes a roll call, also after the panel’s all-clear, and can be undone', () => {
    const { send, markSafe, alarm, answer, answered, clear } = site()
    const sent = send('Fire', { ack: rollCall })
    markSafe(sent, ben)
    clear()
    answer(olga, sent)
    expect(alarm(sent)).toMatchObject({ state: 'ended', seenSafe: [{ personNo: ben, by: olga }] })
    markSafe(sent, ben, { remove: true })
    expect(alarm(sent)).toMatchObject({ closed: null, seenSafe: [], taken: { personNo: olga } })
    expect(answered(sent)).toEqual([olga])
  })

  test('is audited as the leader’s action, not as the person’s answer', () => {
    const { send, markSafe, machine } = site()
    const sent = send('Fire', { ack: rollCall })
    for (const remove of [false, true]) markSafe(sent, ben, { remove })
    const events = machine.db.prepare("SELECT action FROM audit_event WHERE action LIKE 'alarm.%'")
    expect(events.pluck().all().sort()).toEqual(['alarm.opened', 'alarm.seen-safe', 'alarm.seen-safe-undone'])
  })

  test('is only for the leaders, the recipients and the current round of a roll call', () => {
    const { send, act, markSafe, clear } = site()
    const sent = send('Fire', { ack: rollCall })
    const person = idOf('p', olga)
    expect(act(ben, 'markSafe', sent, { person }).code).toBe('forbidden')
    expect(markSafe(sent, anna).code).toBe('not-found')
    expect(markSafe(send('Pump', { ack: any, alarmKey: 'p' }), ben).code).toBe('bad-request')
    clear()
    send('Fire again', { ack: rollCall })
    expect(markSafe(sent, ben, { shown: sent.ref.id }).code).toBe('conflict')
    expect(act(anna, 'markSafe', sent, { person }).code).toBeUndefined()
  })

  test('ends only a request for help that the leader knew, and undoing it restores that', () => {
    const { send, markSafe, alarm, answer } = site()
    const sent = send('Fire', { ack: rollCall })
    const { at } = answer(ben, sent, { answer: 'help' })
    expect(markSafe(sent, ben).code).toBe('conflict')
    expect(markSafe(sent, ben, { endsHelp: true, writtenAt: at - 1 }).code).toBe('conflict')
    markSafe(sent, ben, { endsHelp: true })
    expect(alarm(sent).help).toEqual([])
    const undone = markSafe(sent, ben, { remove: true })
    expect(alarm(sent).help).toEqual([{ personNo: ben, at: undone.at }])
  })

  test.each(['safe', 'help'])('is replaced by the person’s own answer %s', (own) => {
    const { send, markSafe, alarm, answer, answered } = site()
    const sent = send('Fire', { ack: rollCall })
    markSafe(sent, ben)
    answer(ben, sent, { answer: own })
    markSafe(sent, ben, { remove: true })
    expect([alarm(sent).seenSafe, answered(sent)]).toEqual([[], [ben]])
    expect(alarm(sent).help).toHaveLength(own === 'help' ? 1 : 0)
  })
})

test('a roll call that asks everyone again has a new deadline, unless a flapping panel would postpone it', () => {
  const { send, alarm, answer, clear, wait } = site()
  const fire = () => timerOf(alarm(send('Fire', { ack: rollCall })))
  const first = send('Fire', { ack: rollCall })
  clear()
  expect(fire()).toBe(alarm(first).id)
  answer(ben, first, { shown: undefined })
  clear()
  const second = fire()
  wait(61 * minute)
  expect(new Set([alarm(first).id, second, fire()]).size).toBe(3)
})

test('the node accepts every offered action, and a site’s queue gives the same alarm', async () => {
  const frames = {
    acknowledge: { t: 'acknowledge' },
    help: { t: 'acknowledge', answer: 'help' },
    handBack: { t: 'handBackAlarm' },
    escalate: { t: 'escalateAlarm' },
    clear: { t: 'clearAlarm' },
    remind: { t: 'remind' },
    cancel: { t: 'cancelAlarm' },
    markSafe: { t: 'markSafe', person: idOf('p', ben), endsHelp: true },
    unmark: { t: 'markSafe', person: idOf('p', ben), remove: true },
  }
  const steps = fc.array(fc.tuple(fc.constantFrom(olga, ben), fc.constantFrom(...Object.keys(frames))), {
    size: 'medium',
    maxLength: 25,
  })
  const { send, perform, alarm, offers, overlay, rows } = site()
  let count = 0
  await fc.assert(
    fc.property(fc.constantFrom(any, rollCall), fc.boolean(), steps, (ack, hasKey, all) => {
      const sent = send(`Fault ${++count}`, { ack, alarmKey: hasKey ? `k${count}` : undefined })
      const { id } = alarm(sent)
      const facts = (source) => [
        source.get(id),
        source
          .acknowledgements(id)
          .map(({ personNo }) => personNo)
          .sort(),
      ]
      for (const [by, action] of all) {
        const isOffered = offers(sent, by).includes(action === 'unmark' ? 'markSafe' : action)
        const frame = {
          ...frames[action],
          seq: sent.seq,
          ...(action === 'handBack' && { shown: revisionOf(alarm(sent)) }),
        }
        let queued: unknown
        const { code } = perform(by, frame, (entry) => {
          const local = overlay()
          local.apply(entry)
          queued = facts(local)
        })
        if (isOffered) expect(code).toBeUndefined()
        expect(queued).toEqual(facts(rows))
      }
      perform(anna, { t: 'cancelAlarm', seq: sent.seq })
    }),
    { numRuns: cases(300, 40), seed: seedOr(1) },
  )
})

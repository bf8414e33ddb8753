import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { check, type Rule } from './checker.ts'
import { type Audience, type FinalState, Ledger, type Sent, type Shown } from './ledger.ts'

const leak = 'F1 Ammonia leak, go to assembly point 12'
const fire = { id: 'm2', marker: 'F2', text: 'F2 Fire' }
const repeating = { ringAgainMs: 300_000 }

/** 10 minutes in a channel whose member Ada has a connected pager. The leak is sent at 1 s. Times are in seconds. */
class Shift {
  readonly ledger = new Ledger(() => 600_000)
  #displays = 0

  constructor(first: Partial<Sent> = {}) {
    this.join(0, 'ada').send(1, first)
  }
  add: Ledger['record'] = (kind, observation, at = 0) => this.ledger.record(kind, observation, at * 1000)
  join(at: number, person: string) {
    this.add('member', { person, channel: 'ops', isActive: true }, at)
    this.add('device', { person, device: person, isConnected: true }, at)
    return this
  }
  disconnect() {
    this.add('device', { person: 'ada', device: 'ada', isConnected: false }, 0.5)
    return this
  }
  send(at: number, fields: Partial<Sent> = {}) {
    const terms = { priority: 'urgent', withinMs: 60_000, from: 'any', told: 'accepted' } as const
    this.add(
      'sent',
      { id: 'm1', sender: 'plc', channel: 'ops', key: 'k', marker: 'F1', text: leak, ...terms, ...fields },
      at,
    )
    return this
  }
  clear(at: number) {
    this.add('cleared', { sender: 'plc', channel: 'ops', key: 'k' }, at)
    return this
  }
  show(at: number, { person = 'ada', ...fields }: Partial<Shown> = {}) {
    const id = `d${++this.#displays}`
    this.add(
      'shown',
      { id, person, device: person, text: leak, kind: 'alarm', rings: true, hasButton: true, ...fields },
      at,
    )
    return this
  }
  press(at: number, shown = 'd1', told: 'accepted' | 'refused' = 'accepted') {
    this.add('pressed', { shown, told }, at)
    return this
  }
  askForHelp(at: number) {
    this.add('pressed', { shown: 'd1', told: 'accepted', answer: 'help' }, at)
    return this
  }
  escalate(at: number, text = leak) {
    this.add('policy', { channel: 'ops', targets: ['ops'] })
    this.add('escalated', { text }, at)
    return this
  }
  outage(alertAt: number) {
    this.add('outage', { name: 'link', place: 'ship', isDown: true, alert: 'site-disconnected' }, 100)
    return this.alert(alertAt, 'site-disconnected:ship')
  }
  /** From before the leak is sent, for 1 minute. */
  loseQuorum() {
    this.add('outage', { name: 'quorum', survivor: 'n1', isDown: true }, 0.5)
    this.add('outage', { name: 'quorum', survivor: 'n1', isDown: false }, 60)
    return this
  }
  alert(at: number, code: string) {
    this.add('alert', { code, channel: 'ops', isActive: true }, at)
    return this
  }
  /** Ada's node fails before the leak is sent. */
  pause(seconds: number) {
    this.add('pause', { name: 'power loss', device: 'ada', lengthMs: seconds * 1000 }, 0.5)
    return this.disconnect()
  }
  audience(at: number, people: string[], fields: Partial<Audience> = {}) {
    this.add('audience', { marker: 'F1', text: leak, cause: 'plan', people, ...fields }, at)
    return this
  }
  /** A pager whose rings only the audiences demand. */
  pager(person: string) {
    this.add('device', { person, device: person, isConnected: true }, -60)
    return this
  }
  reachable(at: number) {
    this.add('reachable', { person: 'ada' }, at)
    return this
  }
  end(state: FinalState['state'], fields: Partial<FinalState> = {}) {
    this.add('final', { message: 'm1', state, ...fields }, 600)
    return this
  }
}
const rung = (first?: Partial<Sent>) => new Shift(first).show(2)
const both = (first?: Partial<Sent>) => rung(first).join(0, 'bo').show(2, { person: 'bo' })
const onDuty = () => rung().pager('ada').pager('bo').audience(1, ['ada'])
const counted = (first?: Partial<Sent>) => new Shift(first).show(2, { text: '5 new alarms' })

const breaching: Record<Rule, Shift[]> = {
  'text-altered': [rung().show(9, { text: leak.slice(0, -1) }), rung().show(9, { text: 'F1 Ammonia…' })],
  'priority-lowered': [new Shift().show(2, { priority: 'high' }), rung().end('open', { priority: 'normal' })],
  missed: [
    counted().show(3, { rings: false }),
    counted().clear(50),
    counted().clear(50).send(55, { id: 'm2' }).show(56),
    new Shift().clear(3),
    new Shift().send(2, fire).show(3, { text: fire.text }),
    counted({ told: 'refused' }).show(3, { rings: false }),
    rung().press(5).send(100, { id: 'm2' }).show(101, { text: '1 new alarm' }).show(102, { rings: false }),
    rung(repeating)
      .press(5)
      .send(400, { id: 'm2', ...repeating })
      .show(401, { text: '1 new alarm' })
      .show(402, { rings: false }),
  ],
  'text-hidden': [rung().end('open', { text: 'Filter change due' })],
  'closed-without-cause': [rung().end('cleared')],
  'acknowledged-unseen': [
    rung().send(5, fire).show(6, { text: fire.text }).press(7).end('acknowledged', { message: 'm2' }),
    rung().press(3).send(15, { id: 'm2' }).show(16).press(17).end('acknowledged', { message: 'm2' }),
    both({ from: 'all' }).press(5).end('acknowledged'),
  ],
  'wrong-taker': [both().press(5).press(25, 'd2').end('acknowledged', { takenBy: 'bo' })],
  'recipient-not-rung': [rung().join(100, 'bo'), new Shift().show(50)],
  'silent-without-quorum': [
    new Shift({ node: 'n1' }).loseQuorum().show(61),
    new Shift({ node: 'n1' }).loseQuorum().show(5, { rings: false }).show(61),
  ],
  'audience-not-rung': [
    onDuty().audience(100, ['bo']).show(140, { person: 'bo' }),
    onDuty().audience(100, ['bo']).show(101, { person: 'bo', text: '1 new alarm' }),
    onDuty().audience(10, []).audience(10, ['ada'], { afterMs: 60_000 }),
  ],
  'rung-on-standby': [
    onDuty().show(2, { person: 'bo' }),
    onDuty().audience(1, ['ada', 'bo'], { afterMs: 60_000 }).show(50, { person: 'bo' }),
    onDuty().audience(100, ['bo']).show(101, { person: 'bo' }).show(130),
    rung().audience(1, [], { isSilence: true }),
  ],
  'needless-ring': [
    rung().press(5).show(60, { kind: 'reminder' }),
    rung().send(10, { id: 'm2' }).show(11),
    rung(repeating)
      .press(5)
      .send(100, { id: 'm2', ...repeating })
      .show(101),
    rung({ occurrence: '1' }).press(5).send(100, { id: 'm2', occurrence: '1' }).show(101),
    rung().clear(3).show(62, { kind: 'reminder' }),
  ],
  'button-refused': [rung().press(5, 'd1', 'refused')],
  'not-escalated': [
    rung().escalate(200),
    rung().escalate(200).alert(61, 'escalation-empty:ops'),
    rung().escalate(200).alert(61, 'alarm-unanswered:ops'),
    rung().escalate(61, 'F1 Ammonia leak'),
    rung().clear(50).send(55, { id: 'm2' }).show(56).escalate(115),
    rung({ isLatching: true }).clear(3).escalate(200),
    both({ from: 'all' }).press(5).escalate(500),
  ],
  'help-ignored': [rung({ from: 'all' }).askForHelp(5).escalate(61)],
  'nobody-told': [new Shift().disconnect()],
  'alarm-lost': [rung().end('absent')],
  'acknowledgement-lost': [rung().press(5).end('open')],
  'silent-outage': [rung().outage(300)],
  'falsely-reachable': [rung().disconnect().reachable(130)],
  'no-failover': [new Shift().pause(5).show(20, { text: 'An older alarm' }).show(40)],
}

test.each(Object.entries(breaching))('reports %s', (rule, shifts) => {
  expect(shifts.map(({ ledger }) => check(ledger).breaches.map((each) => each.rule))).toEqual(
    shifts.map(() => [rule]),
  )
})

test.each([
  [
    'a taken alarm',
    rung().press(5).end('acknowledged', { takenBy: 'ada', text: leak }),
    { rung: 1, needless: 0 },
  ],
  [
    'a marked cut with the rest 1 tap away',
    new Shift().show(2, { text: 'F1 Am…', expanded: leak }),
    { rung: 1 },
  ],
  ['an escalation', rung().escalate(61), { escalated: 1 }],
  ['a repeat of a ringing alarm', rung().send(20, { id: 'm2' }), { sent: 1, repeats: 1 }],
  ['a second call', rung().press(5).send(100, { id: 'm2' }).show(101), { sent: 2, rung: 2 }],
  [
    'a repeat that crosses the answer',
    rung().press(5).send(6, { id: 'm2' }).show(7).show(67),
    { sent: 1, repeats: 1 },
  ],
  [
    'a repeat of a source that repeats',
    rung(repeating)
      .press(5)
      .send(100, { id: 'm2', ...repeating }),
    { sent: 1, repeats: 1 },
  ],
  [
    'a reading',
    rung(repeating)
      .press(5)
      .send(100, { ...fire, ...repeating, isReading: true }),
    { sent: 1, repeats: 1 },
  ],
  ['a refused alarm that rings', rung({ told: 'refused' }), { rung: 1, refused: 1 }],
  ['a ring after the all-clear', new Shift().clear(3).show(4), { rung: 1 }],
  [
    'an immediate edit',
    new Shift().send(2, { ...fire, edits: 'm1' }).show(3, { text: fire.text }),
    { rung: 1, withdrawn: 1 },
  ],
  ['an answer from the list', counted().show(5, { rings: false }).press(6, 'd2'), { rung: 0, read: 1 }],
  ['an alert instead of a ring', new Shift().disconnect().alert(70, 'alarm-unanswered:ops'), { missed: 1 }],
  ['a ring at the end of a stated pause', new Shift().pause(90).show(115), { rung: 1 }],
  ['a handover', onDuty().audience(100, ['bo']).show(101, { person: 'bo' }), { rung: 1 }],
  ['a ring in place of a disconnected holder', onDuty().disconnect().show(31, { person: 'bo' }), { rung: 1 }],
  ['a ring without a quorum', rung({ node: 'n1' }).loseQuorum(), { rung: 1 }],
  ['a reported outage', rung().outage(200).reachable(300), { rung: 1 }],
])('counts %s without a breach', (_, { ledger }, tally) => {
  expect(check(ledger)).toMatchObject({ breaches: [], tally })
})

test('a site must ring a member who joined during an outage once its link is up', () => {
  const { add, ledger } = rung({ place: 'ship' })
  add('device', { person: 'bo', device: 'bo', place: 'ship', isConnected: true })
  add('outage', { name: 'link', place: 'ship', isDown: true }, 50)
  add('member', { person: 'bo', channel: 'ops', isActive: true }, 60)
  expect(check(ledger).breaches).toEqual([])
  add('outage', { name: 'link', place: 'ship', isDown: false }, 200)
  expect(check(ledger).breaches).toMatchObject([{ rule: 'recipient-not-rung' }])
})

test('a device that must fail over is excused for its pause, not until it reconnects', () => {
  const rules = ({ ledger }: Shift) => check(ledger).breaches.map(({ rule }) => rule)
  expect(rules(new Shift().disconnect().show(125))).toEqual([])
  expect(rules(new Shift().pause(90).show(125))).toEqual(['recipient-not-rung', 'no-failover'])
})

test('the checker imports nothing from the product', () => {
  const files = ['audiences', 'checker', 'history', 'ledger', 'needless', 'periods', 'states', 'tally'].map(
    (name) => `./${name}.ts`,
  )
  for (const file of files)
    for (const [, path] of readFileSync(new URL(file, import.meta.url), 'utf8').matchAll(/ from '(.+)'/g))
      expect(files).toContain(path)
})

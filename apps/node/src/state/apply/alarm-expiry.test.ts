import { expect, test } from 'vitest'
import { ben, cara } from '../../../test/alarm-machine.ts'
import { ward } from '../../../test/escalating-ward.ts'
import { systemActor } from '../commands.ts'
import { idOf } from '../machine-fixture.ts'

const announcements = ({ machine }) =>
  machine.db
    .prepare("SELECT body, data ->> '$.mentions.people[0]' AS mentioned FROM message WHERE sender = ?")
    .all(cara)

test('retention announces the active faults that it deletes, without their texts', () => {
  const w = ward()
  w.answer(ben, w.send('secret taken'))
  w.send('secret ringing', { alarmKey: 'ringing' })
  w.send('secret cleared', { alarmKey: 'cleared' })
  w.clear({ alarmKey: 'cleared' })
  w.answer(ben, w.send('secret event', { alarmKey: undefined }))
  w.expire()
  expect(announcements(w)).toEqual([
    {
      body: "The channel's retention has deleted 2 alarms from Panel that were still active. Check whether their faults are over.",
      mentioned: idOf('p', ben),
    },
  ])
  expect(w.stored()).not.toContain('secret')
})

test('retention also announces an active fault in a direct conversation', () => {
  const w = ward()
  w.answer(ben, w.send('Pump hot'))
  w.sql("UPDATE channel SET kind = 'direct', name = NULL WHERE no = 1")
  w.expire()
  expect(announcements(w)).toEqual([
    { body: expect.stringMatching(/has deleted an alarm from Panel/), mentioned: idOf('p', ben) },
  ])
})

test('an unanswered alarm expires with 1 announcement, and a cleared one without any', () => {
  const w = ward()
  const ids = [w.send('Door forced', { alarmKey: undefined }), w.send('Pump hot')].map(
    (each) => w.alarm(each).id,
  )
  w.clear()
  for (const _ of [1, 2]) w.machine.control('alarm.expire', { ids }, systemActor)
  expect(announcements(w)).toEqual([
    { body: expect.stringMatching(/^An alarm from Panel has expired/), mentioned: null },
  ])
})

test('a cluster with a node of the previous release announces nothing', () => {
  const w = ward()
  w.sql("UPDATE node SET version = '0.5.0'")
  w.send('Pump hot')
  w.expire()
  expect(announcements(w)).toEqual([])
})

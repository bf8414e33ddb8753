import { createMessageIds } from '@holdfast/api/client/message-id'
import { limits } from '@holdfast/api/contract/limits'
import { expect, test } from 'vitest'
import { type Draft, sendsOf } from './draft.ts'

/** Each message as its frame, and whether it has files. */
const sends = (...input: Parameters<typeof sendsOf>) =>
  sendsOf(...input).map(({ frame, files = [] }) => ({ ...frame, withFiles: files.length > 0 }))

const photo = { key: 'k', id: null, name: 'leak.jpg', type: 'image/jpeg' }
const alarm: Draft = { body: 'Leak', priority: 'normal', ack: { from: 'any', withinMs: 60_000 }, reply: 7 }
const context = {
  channel: 'c',
  files: [photo],
  from: 'ana',
  nextId: createMessageIds(),
  replicatesFiles: false,
}

test('the text of an alarm is sent first, and its files are a reply that is no alarm', () => {
  const [text, files] = sends(alarm, context)
  expect(text).toMatchObject({ ...alarm, body: 'Leak\n\n1 file follows: leak.jpg', withFiles: false })
  expect(files).toMatchObject({ body: 'leak.jpg', queued: { from: 'ana', id: text?.id }, withFiles: true })
  expect(files?.ack).toBeUndefined()
})

test('an urgent voice note is announced, and a text of the maximum length stays valid', () => {
  const note = { key: 'k', id: null, name: 'Voice note (3 s).webm', type: 'audio/webm' }
  const [text] = sends({ body: note.name, priority: 'urgent', reply: null }, { ...context, files: [note] })
  expect(text).toMatchObject({ body: 'A voice note follows.', priority: 'urgent' })
  const body = 'a'.repeat(limits.bodyBytes)
  expect(sends({ ...alarm, body }, context)[0]?.body).toBe(body)
})

test("an alarm's voice note joins its announcement, so that it needs its own acknowledgement", () => {
  const note = { key: 'k', id: null, name: 'Voice note (3 s).webm', type: 'audio/webm' }
  const [text, audio] = sends(alarm, { ...context, files: [note] })
  expect(text).toMatchObject({ ...alarm, body: 'Leak\n\nA voice note follows.', withFiles: false })
  expect(audio).toMatchObject({ ...alarm, alarmKey: `voice-note-${text?.id}`, withFiles: true })
  expect([text?.alarmKey, text?.id === audio?.id]).toEqual([audio?.alarmKey, false])
})

test('files stay with an ordinary message, and with an alarm that they cannot delay', () => {
  const uploaded = { ...context, files: [{ ...photo, id: 'f_1' }] }
  expect(sends({ ...alarm, ack: undefined }, context)).toMatchObject([{ withFiles: true }])
  expect(sends(alarm, uploaded)).toMatchObject([{ ...alarm, withFiles: true }])
  expect(sends(alarm, { ...uploaded, replicatesFiles: true })).toHaveLength(2)
})

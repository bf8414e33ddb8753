import { expect, test } from 'vitest'
import { ntfyPublication, topicIn } from './ntfy.ts'

const post = (topic: string | null, bytes: Buffer, headers = {}) =>
  ntfyPublication({ topic, bytes, headers, query: new URLSearchParams(), encoding: 'windows-1252' }).post

test.each(['utf8', 'latin1', 'utf16le'] as const)('text and capitalized JSON are read in %s', (encoding) => {
  const encode = (text: string) => Buffer.from(encoding === 'latin1' ? text : `\ufeff${text}`, encoding)
  const json = encode('{"Topic":"alarms","Message":"Tür offen","PRIORITY":5}')
  expect(topicIn(json)).toBe('alarms')
  expect(post(null, json)).toMatchObject({ channel: 'alarms', text: 'Tür offen', priority: 'urgent' })
  expect(post('alarms', encode('-18 °C')).text).toBe('-18 °C')
})

test('the text of an image is posted without it', () => {
  const image = Buffer.from('ffd8ffe000104a46494600010100', 'hex')
  expect(post('alarms', image, { message: '=?utf-8?q?Gate_=E2?= =?utf-8?b?gJM=?= 4' }).text).toBe(
    'Gate – 4\n[File not stored]',
  )
})

test('a number as the message keeps its digits', () => {
  expect(post(null, Buffer.from('{"topic":"alarms","message":1.10}')).text).toBe('1.10')
})

import { translateEntry } from '@holdfast/api/client/translation/frozen-entries'
import { fillIn, sentenceTranslator } from '@holdfast/api/client/translation/frozen-sentences'
import { expect, test } from 'vitest'
import { frozenSentences } from '../compile.ts'

const sentences = frozenSentences('de')
const german = sentenceTranslator(sentences)

test('each sentence finds its own translation, and keeps its values', () => {
  const fill = (text: string, reason: string) =>
    fillIn(text, (name) => (name === 'reason' ? reason : `$&{1}v${name}`))
  const wrong = Object.entries(sentences).filter(
    ([source, translation]) => german(fill(source, 'Owner')) !== fill(translation, 'Eigentümer'),
  )
  expect(wrong).toEqual([])
})

test.each([
  [
    'The device Owner of Dr. med. Weber has been offline for more than 5 min.',
    'Das Gerät Owner von Dr. med. Weber ist seit mehr als 5 Min. offline.',
  ],
  ['The backup failed: EIO: i/o error', 'Das Backup ist fehlgeschlagen: EIO: i/o error'],
  [
    '10.0.0.7, syslog: The spool is full. Rotate its token.',
    '10.0.0.7, syslog: Der Zwischenspeicher ist voll. Erneuern Sie sein Token.',
  ],
  ['The facility has no backup. This sentence is new.', null],
  ['This sentence is unknown. Ann needs help.', null],
  ['The alert was: This sentence is new.', null],
  ['An alarm from Ann in #ops has a new problem.', null],
  ['constructor', null],
])('%s', (english, expected) => expect(german(english)).toBe(expected))

test('deep nesting ends at the limit', () => expect(german(`x${' (since y)'.repeat(700)}`)).toBeNull())

const alert =
  'Warning: backup-missing on pier\nThe facility has no backup. Create one now. (since 2026-01-02 03:04 UTC)'
const germanAlert =
  'Warnung: backup-missing auf pier\nDie Einrichtung hat kein Backup. Erstellen Sie jetzt eines. (seit 2026-01-02 03:04 UTC)'
const escalation = `escalation-${'a'.repeat(43)}`

test.each([
  ['a posted alert', `alert-${'0'.repeat(32)}`, alert, germanAlert],
  [
    'an alert from the spool',
    `alert-${'0'.repeat(32)}`,
    `${alert}\n[Delayed.]`,
    `${germanAlert}\n[Delayed.]`,
  ],
  ['an outage of 0.4.0', `outage-${'0'.repeat(24)}-000000001`, alert, germanAlert],
  ['the same text from a program', 'alert-7', alert, alert],
  [
    'an escalated alert',
    escalation,
    `${alert}\n\nUnacknowledged alarm from Holdfast alerts in #ops (escalation step 1).`,
    `${germanAlert}\n\nNicht quittierter Alarm von Holdfast alerts in #ops (Eskalationsstufe 1).`,
  ],
  [
    'a request for help',
    escalation,
    'Bo needs help.\n\nCy needs help.\n\nAnswer to an alarm from Ann in #ops (escalation step 2).',
    'Bo braucht Hilfe.\n\nCy needs help.\n\nAntwort auf einen Alarm von Ann in #ops (Eskalationsstufe 2).',
  ],
  ['an escalation without notes', escalation, 'Fire\n\nCy needs help.', 'Fire\n\nCy needs help.'],
  [
    'new members',
    'added-7-2-3',
    'By the role Owner: added Member. Who is new reads from here on.',
    'Mit der Rolle Eigentümer hinzugefügt: Member. Neue Mitglieder lesen ab hier mit.',
  ],
])('only the node’s own text changes in %s', (_, id, text, expected) => {
  const sender = id.startsWith('added-')
    ? { isProgram: false }
    : ({ isProgram: true, isBuiltIn: true } as const)
  expect(translateEntry(text, { id, sender }, german)).toBe(expected)
  for (const other of [{ isProgram: true }, undefined])
    expect(translateEntry(text, { id, sender: other }, german)).toBe(text)
  expect(translateEntry(alert, { id, sender: { isProgram: false } }, german)).toBe(alert)
})

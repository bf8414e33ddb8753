import { translateEntry } from '@holdfast/api/client/translation/entries'
import { fillIn, sentenceTranslator } from '@holdfast/api/client/translation/sentences'
import { expect, test } from 'vitest'
import { serverContext } from '../extract.ts'
import { readPo } from '../po.ts'
import { alertsIn, filesWith, sentencesOf, serverFiles, textsOfSource, unfollowedAlerts } from './extract.ts'
import { memberSources, staffSources } from './sources.ts'
import { parseModule } from './wordings.ts'

const sentences = Object.fromEntries(
  Object.values(await readPo('de'))
    .filter(({ context }) => context === serverContext)
    .map(({ message = '', translation = '' }) => [message, translation]),
)
const german = sentenceTranslator(sentences)

test('a new alert is extracted as whole sentences', () => {
  const code = `const noun = (n) => (n === 1 ? 'fan' : 'fans')
    alerts.raise('alert', 'fan', \`The \${noun(n)} of \${name} stopped: \${error.message}. Call us.\`)`
  expect(alertsIn(parseModule('sample.ts', code)).flatMap(sentencesOf)).toEqual([
    'The fan of {0} stopped: {reason}.',
    'Call us.',
    'The fans of {0} stopped: {reason}.',
  ])
})

test('only these files pass on a text from elsewhere; add the origin of a new one to sources.ts', () => {
  expect(unfollowedAlerts()).toEqual([
    'cluster/key-rotation/rotation.ts',
    'cluster/member-alerts.ts',
    'cluster/member-part.ts',
    'data/holds.ts',
    'data/incidents.ts',
    'gateway/gateway-part.ts',
    'gateway/gateway.ts',
    'log/beside/beside-log.ts',
    'machine/setup/setup-file.ts',
    'platform/alerts.ts',
    'platform/version-window.ts',
    'services/alarms/duty/duty-alerts.ts',
    'services/alarms/intake/input-alerts.ts',
    'services/audit/audit-files.ts',
    'services/cluster/processes/process-link.ts',
    'services/cluster/time/timekeeper.ts',
    'services/devices/registry/offline-alerts.ts',
    'services/operations/alerts/notifier.ts',
    'services/operations/alerts/site-notifier.ts',
    'services/operations/backup/protection-alerts.ts',
    'services/operations/node-logs/read-log.ts',
    'services/operations/overview/pace.ts',
  ])
})

test('every file that stores a notice is a source, and every source has text', () => {
  const listed = memberSources.flatMap((source) => serverFiles(source.replace(/#.*/, '')))
  const writers = filesWith(/kind: 'notice'/).filter((file) => file.startsWith('state/apply/'))
  expect(listed).toEqual(expect.arrayContaining(writers))
  expect([...memberSources, ...staffSources].filter((source) => textsOfSource(source).length === 0)).toEqual(
    [],
  )
})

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

test('regression: the alert about a refused sender uses the words of the Equipment page', () => {
  const text = german(
    "Input from 10.0.0.7 was dropped, because no program has the sender's address. If a device has a new address, assign it to its program, and check the device for missed alarms.",
  )
  expect(text).toMatch(/„Anlagen“.*„Erlauben“/)
  expect(text).not.toMatch(/Gerät|Programm/)
})

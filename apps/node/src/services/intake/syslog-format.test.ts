import fc from 'fast-check'
import { expect, test } from 'vitest'
import { cleanText } from './alarm-text.ts'
import { priorityOf, readSyslog } from './syslog-format.ts'

test.each([
  ['<34>1 2026-12-21T12:00:00.000Z plc-3 pump 17 ID47 - Pump 3 is hot', 2, 'plc-3 pump: Pump 3 is hot'],
  ['<11>1 - host app - - [a@1 b="c ] \\" d"][e f="g"] \ufeffGröße', 3, 'host app: Größe'],
  ['<12>Dec  1 12:00:00 switch-2 link: port 7 is down', 4, 'switch-2 link: port 7 is down'],
  ['no header at all', 5, 'no header at all'],
])('%s', (line, severity, text) => {
  expect(readSyslog(line)).toEqual({ severity, text })
})

test('whatever comes is one line of text, or nothing, and has a severity', () => {
  fc.assert(
    fc.property(
      fc.oneof(
        fc.uint8Array().map((bytes) => Buffer.from(bytes).toString()),
        fc.string().map((text) => `<13>1 ${text}`),
      ),
      (line) => {
        const { text: said, severity } = readSyslog(line)
        const text = cleanText(said)
        expect(text).not.toMatch(/[^\P{Cc}\n\t]/u)
        expect(text.isWellFormed()).toBe(true)
        expect(severity).toBeLessThanOrEqual(7)
      },
    ),
  )
  expect([0, 3, 4, 5, 7].map(priorityOf)).toEqual(['urgent', 'high', 'normal', null, null])
})

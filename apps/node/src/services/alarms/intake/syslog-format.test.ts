import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cleanText } from './alarm-text.ts'
import { priorityOf, readSyslog } from './syslog-format.ts'

const fan = '%FAN-3-FAIL: Fan 2 has stopped'

test.each<[line: string, severity: number, text: string, host?: string]>([
  [
    '<34>1 2026-12-21T12:00:00.000Z plc-3 pump 17 ID47 - Pump 3 is hot',
    2,
    'plc-3 pump: Pump 3 is hot',
    'plc-3',
  ],
  [
    '<11>1 - host app - - [a@1 b="c ] \\" d"][e f="g"] \ufeffGröße',
    3,
    'host app: Größe [a@1 b="c ] " d"] [e f="g"]',
    'host',
  ],
  [
    '<28>1 2026-12-26T10:00:00Z sw-2 mib2d 17 LINK_DOWN [port@32473 name="ge-0/0/7" state="down"]',
    4,
    'sw-2 mib2d: LINK_DOWN [port@32473 name="ge-0/0/7" state="down"]',
    'sw-2',
  ],
  ['<28>1 - - - - LINK_DOWN -', 4, 'LINK_DOWN'],
  ['<11>1 - - ups - - [timeQuality tzKnown="1"][meta sequenceId="7"] Hot', 3, 'ups: Hot'],
  ['<11>1 - - ups - - [unclosed a="b Hot', 3, 'ups: [unclosed a="b Hot'],
  ['<11>1 - - ups - - -5 degrees', 3, 'ups: -5 degrees'],
  ['<11>1 of 2 power supplies in rack 4 failed', 3, '1 of 2 power supplies in rack 4 failed'],
  ['<12>Dec  1 12:00:00 switch-2 link: port 7 is down', 4, 'switch-2 link: port 7 is down', 'switch-2'],
  ['<12> Dec 1 2026 12:00:00.123 10.0.1.7 ups[7]: Hot', 4, '10.0.1.7 ups[7]: Hot', '10.0.1.7'],
  ['<12>Dec  1 12:00:00 UPS: On battery', 4, 'UPS: On battery'],
  ['<12>Dec  1 12:00:00 Mains failure: phase 2', 4, 'Mains failure: phase 2'],
  ['<11>2026-12-26T10:00:01.5+01:00 nas-1 smartd: Disk 2', 3, 'nas-1 smartd: Disk 2', 'nas-1'],
  ['<11>2026-12-26 10:00:01 Disk 2', 3, 'Disk 2'],
  [`<187>51: *Dec 26 10:00:01.101: ${fan}`, 3, fan],
  [`<187>51: 000123: .Dec 26 2026 10:00:01 CET: ${fan}`, 3, fan],
  [`<187>51: sw1: Dec 26 10:00:01.101 UTC: ${fan}`, 3, `sw1 ${fan}`, 'sw1'],
  [`<187>51: 1d02h: ${fan}`, 3, fan],
  [`<187>51: 00:01:02: ${fan}`, 3, fan],
  [`<187>51: ${fan}`, 3, fan],
  [`<187>: 2026 Dec 26 10:00:01 UTC: ${fan}`, 3, fan],
  [`<187>Dec 26 10:00:02 sw-1 51: *Dec 26 10:00:01.101: ${fan}`, 3, `sw-1 ${fan}`, 'sw-1'],
  ['<11>7: Door is open', 3, '7: Door is open'],
  ['\ufeff<10>\ufeffFire', 2, 'Fire'],
  ['8 <10>Fire', 2, 'Fire'],
  ['no header at all', 5, 'no header at all'],
])('%s', (line, severity, text, host) => {
  const { envelopeLength, ...content } = readSyslog(line)
  expect(content).toEqual({ severity, text, host })
})

test.each([
  ['<11>1 - plc-3 pump 17 - - FIRE: zone 3', 'FIRE: zone 3'],
  ['<11>1 - plc\x01\x02 pump 17 - - Hot', 'Hot'],
  ['<11>1 - plc-3 pump - - -', 'plc-3 pump'],
  ['<11>Dec  1 12:00:00 nas-1 smartd[17]: Disk 2', 'Disk 2'],
  ['<11>Dec  1 12:00:00 nas smartd: Disk 2', 'Disk 2'],
  ['<11>Dec  1 12:00:00 NAS CRON[4]: Disk 2', 'Disk 2'],
  ['<11>Dec  1 12:00:00 panel-1 FIRE: zone 3', 'FIRE: zone 3'],
  ['<11>Dec  1 12:00:00 Not OK: pump', 'Not OK: pump'],
  ['<11>Dec  1 12:00:00 Mains failure: phase 2', 'Mains failure: phase 2'],
  ['<11>smartd[17]: Disk 2', 'Disk 2'],
  ['<11>FIRE: zone 3', 'FIRE: zone 3'],
  ['<11>not ok: pump', 'not ok: pump'],
  [`<187>51: sw1: Dec 26 10:00:01.101 UTC: ${fan}`, fan],
])('only the host name and tag of a header are the envelope: %s', (line, body) => {
  const { text, envelopeLength } = readSyslog(line)
  expect(cleanText(text).slice(envelopeLength)).toBe(body)
})

test('long runs of header characters do not hang the parser', () => {
  for (const header of ['<11>', '<11>1 ', '<11>1 - - - - - ', '<11>Dec  1 12:00:00 '])
    for (const filler of ['[', '[]', '["', '\\', '1', '1: ', 'a', 'a.', ' ', '%A', ': '])
      expect(readSyslog(header + filler.repeat(200_000)).severity).toBe(3)
})

test('whatever comes is one line of text, or nothing, and has a severity', async () => {
  await fc.assert(
    fc.property(
      fc.oneof(
        fc.uint8Array().map((bytes) => Buffer.from(bytes).toString()),
        fc.string().map((text) => `<13>1 ${text}`),
      ),
      (line) => {
        const { text: output, severity } = readSyslog(line)
        const text = cleanText(output)
        expect(text).not.toMatch(/[^\P{Cc}\n\t]/u)
        expect(text.isWellFormed()).toBe(true)
        expect(severity).toBeLessThanOrEqual(7)
      },
    ),
  )
  expect([0, 3, 4, 5, 7].map(priorityOf)).toEqual(['urgent', 'high', 'normal', null, null])
})

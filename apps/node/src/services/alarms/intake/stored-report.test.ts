import { expect, test } from 'vitest'
import { reportOfMessage } from './stored-report.ts'

const [syslog, mail, mqtt] = ['in.b.c.0.d', 'in.b.c.2.d', 'in.b.c.3.d']

test.each<[stored: string, id: string | undefined, envelope: string, body: string]>([
  ['[10.0.1.7] nas-1 smartd[7]: Disk 2 OK', syslog, 'nas-1 smartd[7]: ', 'Disk 2 OK'],
  ['FIRE: zone 3', syslog, '', 'FIRE: zone 3'],
  ['[10.0.1.7 plc 7] pumps: Not OK: 3', mqtt, 'pumps: ', 'Not OK: 3'],
  ['[ups@example.org] ups-1 alarm: hot', mail, '', 'ups-1 alarm: hot'],
  ['[FIRING] ups-1 alarm: hot', 'm1', '', '[FIRING] ups-1 alarm: hot'],
  ['ward/3: Call\n[OK]\n[Truncated: a message holds 16 KB.]', undefined, 'ward/3: ', 'Call\n[OK]'],
  ['nas-1 smartd: Disk 2', undefined, 'nas-1 smartd: ', 'Disk 2'],
])('%s', (stored, id, envelope, body) => {
  expect(reportOfMessage(stored, id)).toEqual({ text: envelope + body, envelopeLength: envelope.length })
})

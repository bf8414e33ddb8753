import { expect, it } from 'vitest'
import type { AuditEventPage, AuditView } from '../contract/audit.ts'
import type { Api } from './api.ts'
import { auditCsv } from './audit-csv.ts'

const event = (seq: number, actorName: string): AuditView => ({
  seq,
  at: 0,
  actor: '',
  actorName,
  action: 'auth.login-failed',
  target: '',
  outcome: 'refused',
  remote: '::1',
  detail: { a: 1 },
  hash: 'ab',
})

it('writes 1 header for all pages, and disarms formulas', async () => {
  const query = async ({ cursor }: { cursor: number | null }): Promise<AuditEventPage> =>
    cursor === null
      ? { rows: [event(1, '=1+1')], nextCursor: 2 }
      : { rows: [event(cursor, 'a,b')], nextCursor: null }
  let text = ''
  for await (const page of auditCsv({ audit: { exportEvents: { query } } } as unknown as Api, {}))
    text += page.text
  expect(text.split('\r\n')).toEqual([
    '\ufeffseq,time,actor,actorName,action,target,outcome,remote,detail,hash',
    `1,1970-01-01T00:00:00.000Z,,"'=1+1",auth.login-failed,,refused,::1,"{""a"":1}",ab`,
    '2,1970-01-01T00:00:00.000Z,,"a,b",auth.login-failed,,refused,::1,"{""a"":1}",ab',
    '',
  ])
})

import { priorities } from '@holdfast/api/contract/names'
import { expect, test } from 'vitest'
import type { Operation } from '../../../state/operations/codec.ts'
import { QueuedFiles, type QueuedFilesOptions } from './queued-files.ts'

test('a reply waits for the upload of its target, unless it is urgent; equipment blocks no channel', () => {
  const ann = { id: 'p_ann', no: 1, can: [] as string[] }
  const file = { id: 'f_1', personId: ann.id, state: 'queued', preview: null }
  const files = new QueuedFiles({
    core: {
      directory: { people: new Map([[ann.id, ann]]), peopleByNo: new Map([[ann.no, ann]]) },
      clock: { monotonic: () => 0 },
    },
    log: { present: () => new Promise(() => {}) },
    cache: new Map([[file.id, file]]),
  } as unknown as QueuedFilesOptions)
  const send = { name: 'send', channelNo: 1, target: null, body: 'text', priority: 0 } as const
  expect(files.readiness({ ...send, personNo: 1, clientId: 'photo', files: [file.id] }, [])).toBe('blocks')
  const reply: Operation = { ...send, personNo: 2, clientId: 'reply', queued: { from: ann.id, id: 'photo' } }
  expect(files.readiness(reply, [])).toBe('waits')
  for (const name of ['acknowledge', 'cancelAlarm'] as const)
    expect(files.readiness({ ...reply, name }, [])).toBe('waits')
  const urgent = { ...reply, priority: priorities.indexOf('urgent') }
  expect(files.readiness(urgent, [])).toEqual({})
  expect(files.needsLink(urgent)).toBe(false)
  ann.can.push('device')
  expect(files.readiness({ ...send, personNo: 1, clientId: 'mail', files: [file.id] }, [])).toBe('waits')
})

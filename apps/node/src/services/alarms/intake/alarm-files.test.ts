import { HoldfastError } from '@holdfast/api/contract/errors'
import { expect, onTestFinished, test, vi } from 'vitest'
import { type AlarmUploads, attachmentLimits } from './alarm-files.ts'
import { TestFacility } from './intake-fixture.ts'

const photo = () => ({ files: [{ name: 'a.jpg', type: 'image/jpeg', content: Buffer.from('x') }] })
const begin: AlarmUploads['begin'] = async ({ name, size }) => ({
  id: name,
  size,
  offset: size,
  expiresAt: 0,
})
const motion = 'Motion\n[The attachments follow in a separate message.]'

test('at an edge node, attachments wait for room in the cache, and a repeat is still dropped', async () => {
  const facility = new TestFacility()
  let refusal: HoldfastError | null = new HoldfastError('busy', 'Full.')
  const makeRoom = () => {
    if (refusal) throw refusal
  }
  const { send, drained, dropped } = facility.start({ isEdge: true, uploads: { begin, makeRoom } })
  await send('Motion', photo())
  expect(facility.texts()).toEqual([motion])
  refusal = null
  await drained()
  await send('Motion', photo())
  await drained()
  expect(facility.log.map(({ files }) => files)).toEqual([undefined, ['a.jpg']])
  refusal = new HoldfastError('too-large', 'Too small.')
  await send('Door', photo())
  await drained()
  expect(facility.texts().at(-1)).toContain('The attachments were not stored. Too small.')
  expect(dropped('attachment')).toBe(1)
})

test('texts pass an upload that hangs, and its file follows without a second upload', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  const facility = new TestFacility()
  const [began, scanned] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const slowBegin = vi.fn<typeof begin>(async (...args) => {
    began.resolve()
    await scanned.promise
    return await begin(...args)
  })
  const { send, drained } = facility.start({ uploads: { begin: slowBegin } })
  const sent = send('Motion', photo())
  await began.promise
  vi.advanceTimersByTime(attachmentLimits.waitMs)
  vi.useRealTimers()
  await sent
  await send('Door')
  expect(facility.texts()).toEqual([motion, 'Door'])
  scanned.resolve()
  await drained()
  expect(facility.log.at(-1)?.files).toEqual(['a.jpg'])
  expect(slowBegin).toHaveBeenCalledOnce()
})

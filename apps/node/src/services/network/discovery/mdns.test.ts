import { expect, onTestFinished, test, vi } from 'vitest'
import { freePort } from '../../../../test/free-ports.ts'
import { decideInterfaces, readInterfaces } from './interfaces.ts'
import { MdnsLink } from './mdns.ts'

test('regression: a link that is closed before its first announcement has left does not go on announcing', async () => {
  const port = await freePort()
  vi.useFakeTimers({ toFake: ['setTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  const onProblem = vi.fn()
  const link = new MdnsLink({
    decision: decideInterfaces(readInterfaces().table, ['lo']).find(({ announced }) => announced)!,
    announcement: { name: 'one', host: 'one.local', port: 7443, txt: {} },
    ...{ port, onNews: () => {}, onProblem },
  })
  await link.open()
  await link.close()
  onProblem.mockClear()
  await vi.advanceTimersByTimeAsync(60_000)
  expect(vi.getTimerCount()).toBe(0)
  // It would speak for the link that has taken its place.
  expect(onProblem).not.toHaveBeenCalled()
})

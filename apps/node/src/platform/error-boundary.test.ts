import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import { ErrorBoundary } from './error-boundary.ts'

const error = new Error('a bug')
const throwing = (): never => {
  throw error
}

test.each([throwing, () => Promise.reject(error)])(
  'an error is logged, ends the connection and skips its later input',
  async (work) => {
    const [logger, end, later] = [{ error: vi.fn() }, vi.fn(), vi.fn()]
    const boundary = new ErrorBoundary(logger, { transport: 'test' }, end)
    boundary.run(work)
    await nextTurn()
    boundary.guard(later)()
    expect(logger.error).toHaveBeenCalledExactlyOnceWith(
      { err: error, transport: 'test' },
      expect.any(String),
    )
    expect(end).toHaveBeenCalledOnce()
    expect(later).not.toHaveBeenCalled()
  },
)

test('an error while ending the connection is only logged', () => {
  const logger = { error: vi.fn() }
  new ErrorBoundary(logger, { transport: 'test' }, throwing).run(throwing)
  expect(logger.error).toHaveBeenCalledTimes(2)
})

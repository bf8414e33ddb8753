import { once } from 'node:events'
import { expect, test, vi } from 'vitest'
import { edgePath } from '../../edge/link/protocol.ts'
import { createLogger } from '../../platform/logger.ts'
import { startHttp } from '../http-fixture.ts'

test('an unexpected error in a request or an upgrade ends only its connection', async () => {
  const logger = createLogger({ level: 'silent' })
  const logged = vi.spyOn(logger, 'error')
  const bug = (): never => {
    throw new Error('a bug')
  }
  const closed = vi.fn<() => null>(() => null)
  await using server = await startHttp({ logger, closed, acceptEdge: bug })

  await once(server.webSocket(edgePath), 'close').catch(() => {})
  closed.mockImplementation(bug)
  await expect(server.call('/healthz')).rejects.toThrow()
  await expect(once(server.webSocket('/client/v1'), 'open')).rejects.toThrow()
  closed.mockImplementation(() => null)

  expect(await server.call('/healthz')).toMatchObject({ status: 200 })
  expect(logged).toHaveBeenCalledTimes(3)
})

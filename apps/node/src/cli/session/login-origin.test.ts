import { expect, test, vi } from 'vitest'
import { loginOrigin } from './login-origin.ts'

test.each(['', '/', '/client/v1', '/trpc/'])('an address with the path "%s" names the node', (path) => {
  const warn = vi.fn()
  expect(loginOrigin(`https://node.example:7443${path}`, warn)).toBe('https://node.example:7443')
  expect(warn).not.toHaveBeenCalled()
})

test.each(['/chat', '/chat/', '/chat/client/v1'])('the subpath %s is ignored with a warning', (path) => {
  const warn = vi.fn()
  expect(loginOrigin(`https://proxy.example${path}`, warn)).toBe('https://proxy.example')
  expect(warn).toHaveBeenCalledWith(expect.stringMatching(/path \/chat.* is ignored.* root of a host/))
})

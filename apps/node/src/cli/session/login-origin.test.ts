import { expect, test } from 'vitest'
import { loginOrigin } from './login-origin.ts'

test.each(['', '/', '/client/v1', '/trpc/'])('an address with the path "%s" names the node', (path) => {
  expect(loginOrigin(`https://node.example:7443${path}`)).toBe('https://node.example:7443')
})

test.each(['/chat', '/chat/', '/chat/client/v1'])('the subpath %s is refused', (path) => {
  expect(() => loginOrigin(`https://proxy.example${path}`)).toThrow(/has the path \/chat.* root of a host/)
})

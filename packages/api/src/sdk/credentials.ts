import type { Credentials } from '../client/attempt.ts'
import { ConnectionStoppedError, isErrorCode } from '../client/errors.ts'
import { HoldfastError } from '../contract/errors.ts'
import type { ConnectOptions } from './api.ts'

export type Fetch = (url: string, init: RequestInit) => Promise<Response>

/** Answers that pass by themselves: the login is tried again. */
const tooMany = 429

/** Calls a procedure of a node. @throws HoldfastError with its refusal */
export async function callNode(
  fetch: Fetch,
  url: string,
  { token, input, method = 'GET' }: { token?: string; input: unknown; method?: 'GET' | 'POST' },
): Promise<unknown> {
  const text = JSON.stringify(input)
  const isRead = method === 'GET'
  const response = await fetch(isRead ? `${url}?input=${encodeURIComponent(text)}` : url, {
    method,
    headers: {
      ...(token !== undefined && { authorization: `Bearer ${token}` }),
      ...(!isRead && { 'content-type': 'application/json' }),
    },
    ...(!isRead && { body: text }),
  })
  const answer = (await response.json()) as {
    result?: { data?: unknown }
    error?: { message: string; data: { holdfast: unknown } }
  }
  if (answer.error === undefined) return answer.result?.data
  const { message, data } = answer.error
  const code = isErrorCode(data.holdfast) ? data.holdfast : 'internal'
  const isFinal = response.status < 500 && response.status !== tooMany
  throw isFinal ? new ConnectionStoppedError(code, message) : new HoldfastError(code, message)
}

/** What each attempt to connect shows. */
export function credentialsOf(
  { token, user }: Pick<ConnectOptions, 'token' | 'user'>,
  fetch: Fetch,
): Pick<Credentials, 'token' | 'renew'> & { current: () => string | undefined } {
  if (user === undefined) return { ...(token !== undefined && { token }), current: () => token }
  let session: string | undefined
  return {
    token: async (url) => {
      if (session !== undefined) return session
      const input = { name: user.name, password: user.password }
      const answer = await callNode(fetch, `${url}/trpc/auth.login`, { input, method: 'POST' })
      const { token: opened, mustChange } = answer as { token: string; mustChange: boolean }
      if (mustChange)
        throw new ConnectionStoppedError(
          'must-change-password',
          `Someone else set the password of ${user.name}: change it in a browser first.`,
        )
      session = opened
      return session
    },
    renew: ({ code }) => {
      const isOver = session !== undefined && (code === 'session-ended' || code === 'unauthenticated')
      if (isOver) session = undefined
      return isOver
    },
    current: () => session,
  }
}

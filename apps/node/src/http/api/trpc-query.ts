/**
 * Answers a single query as tRPC's HTTP adapter does. The adapter creates a Fetch request, a response, their streams and abort signals,
 * which cost more than a typical query. Queries get no abort signal here.
 */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { appRouter } from '@holdfast/api/router'
import type { Context } from '@holdfast/api/router/trpc'
import { callTRPCProcedure, getTRPCErrorFromUnknown, getTRPCErrorShape, type TRPCError } from '@trpc/server'
import { answer } from '../server/answers.ts'

/** The input of a plain GET; null leaves the request to the adapter, which also reports invalid JSON. */
export function plainQueryOf({ method, url = '', headers }: IncomingMessage): { input: unknown } | null {
  const match = /^[^?#]*(?:\?(input=[^&#]+))?$/.exec(url)
  const isJson = (headers['content-type'] ?? 'application/json') === 'application/json'
  if (method !== 'GET' || match === null || !isJson || headers.accept?.includes('jsonl')) return null
  const text = new URLSearchParams(match[1]).get('input')
  try {
    return { input: text === null ? undefined : JSON.parse(text) }
  } catch {
    return null
  }
}

interface Query {
  path: string
  input: unknown
  createContext(): Context
  onError(failure: { error: TRPCError; path: string }): void
}

export async function answerQuery(
  response: ServerResponse,
  { path, input, createContext, onError }: Query,
): Promise<void> {
  let ctx: Context | undefined
  let status = 200
  let body: string
  try {
    ctx = createContext()
    const getRawInput = () => Promise.resolve(input)
    const call = { router: appRouter, ctx, path, getRawInput, signal: undefined, batchIndex: 0 }
    body = JSON.stringify({ result: { data: await callTRPCProcedure({ ...call, type: 'query' }) } })
  } catch (cause) {
    const error = getTRPCErrorFromUnknown(cause)
    onError({ error, path })
    const shape = getTRPCErrorShape({
      config: appRouter._def._config,
      error,
      type: 'query',
      path,
      input,
      ctx,
    })
    status = shape.data.httpStatus
    body = JSON.stringify({ error: shape })
  }
  if (response.closed || response.headersSent) return
  answer(response, { status, type: 'application/json', body: Buffer.from(body) })
}

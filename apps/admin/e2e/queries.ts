/** A page sends its queries over its WebSocket, where `page.route` and `page.waitForResponse` do not see them. */
import type { Page } from '@playwright/test'

interface Frame {
  t: string
  id?: unknown
  path?: string
  error?: unknown
  fetch?: boolean
}

const framesOf = (message: string | Buffer): Frame[] => [JSON.parse(String(message))].flat()

/** Answers these queries as an edge node does, so that the page fetches them over HTTP. Call it once, before the page loads. */
export async function queryOverHttp(page: Page, ...paths: string[]): Promise<void> {
  await page.routeWebSocket('**/client/v1', (socket) => {
    const server = socket.connectToServer()
    socket.onMessage((message) => {
      for (const frame of framesOf(message))
        if (frame.t === 'query' && paths.includes(frame.path ?? ''))
          socket.send(JSON.stringify({ t: 'result', id: frame.id, at: Date.now(), fetch: true }))
        else server.send(JSON.stringify(frame))
    })
  })
}

/** Resolves at the next successful result of a procedure, over HTTP or a connection that opens after this call. */
export function nextResult(page: Page, path: string): Promise<void> {
  return new Promise((resolve) => {
    page.on('response', (answer) => {
      if (new URL(answer.url()).pathname === `/trpc/${path}` && answer.ok()) resolve()
    })
    page.on('websocket', (socket) => {
      if (!socket.url().endsWith('/client/v1')) return
      const ids = new Set<unknown>()
      socket.on('framesent', ({ payload }) => {
        for (const frame of framesOf(payload)) if (frame.path === path) ids.add(frame.id)
      })
      socket.on('framereceived', ({ payload }) => {
        const isResult = ({ t, id, error, fetch }: Frame) => t === 'result' && ids.has(id) && !error && !fetch
        if (framesOf(payload).some(isResult)) resolve()
      })
    })
  })
}

/** Collects the page's requests and WebSocket messages as text. Call it before the page loads. */
export function recordSent(page: Page): string[] {
  const sent: string[] = []
  page.on('request', (request) => sent.push(`${request.url()} ${request.postData() ?? ''}`))
  page.on('websocket', (socket) => socket.on('framesent', ({ payload }) => sent.push(String(payload))))
  return sent
}

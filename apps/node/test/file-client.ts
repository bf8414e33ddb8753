/** Uploads and downloads of files for tests, by bare requests. */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { request as httpsRequest } from 'node:https'
import type { Person, TestNode } from './harness.ts'

export interface FileAnswer {
  status: number
  headers: IncomingHttpHeaders
  body: Buffer
}

interface FileRequest {
  method?: string
  headers?: Record<string, string>
  body?: Uint8Array
  /** Cuts the connection when so many bytes of the body were sent. */
  cutAfter?: number
  /** Called when the node has begun with the request; the rest of the body comes only by `goOn`. */
  begun?: (goOn: () => void) => void
}

const contentType = 'application/offset+octet-stream'

interface AboutFile {
  name: string
  type?: string
  /** Id of a small picture of it. */
  preview?: string
}

/** A request as `person`; null: the connection was cut. */
export function ask(
  node: Pick<TestNode, 'port' | 'ca'>,
  person: Pick<Person, 'token'>,
  path: string,
  { method = 'GET', headers = {}, body, cutAfter, begun }: FileRequest = {},
): Promise<FileAnswer | null> {
  return new Promise((resolve) => {
    const request = httpsRequest(
      {
        host: '127.0.0.1',
        port: node.port,
        path,
        method,
        ca: node.ca,
        agent: false,
        headers: {
          authorization: `Bearer ${person.token}`,
          'tus-resumable': '1.0.0',
          ...(body === undefined ? {} : { 'content-length': String(body.length) }),
          ...(begun === undefined ? {} : { expect: '100-continue' }),
          ...headers,
        },
      },
      (response) => {
        const chunks: Buffer[] = []
        response.on('data', (chunk: Buffer) => chunks.push(chunk))
        response.on('error', () => resolve(null))
        response.on('end', () =>
          resolve({
            status: response.statusCode ?? 0,
            headers: response.headers,
            body: Buffer.concat(chunks),
          }),
        )
      },
    )
    request.on('error', () => resolve(null))
    if (begun !== undefined)
      request.on('continue', () =>
        request.write(body?.subarray(0, 1000), () => begun(() => request.end(body?.subarray(1000)))),
      )
    else if (cutAfter === undefined || body === undefined) request.end(body)
    else request.write(body.subarray(0, cutAfter), () => setTimeout(() => request.destroy(), 50))
  })
}

/** A call whose session the node has looked up, and whose input is not whole yet. @returns sends the rest, and tells the status */
export async function heldCall(
  node: TestNode,
  person: Pick<Person, 'token'>,
  path: string,
  input: object,
): Promise<() => Promise<number | undefined>> {
  const { promise, resolve: begun } = Promise.withResolvers<() => void>()
  const body = Buffer.from(' '.repeat(1000) + JSON.stringify(input))
  const headers = { 'content-type': 'application/json' }
  const answer = ask(node, person, path, { method: 'POST', headers, body, begun })
  const goOn = await promise
  return async () => {
    goOn()
    return (await answer)?.status
  }
}

/** A download that has begun and waits; `rest` takes what still comes, and says whether it is whole. */
export async function begunDownload(
  node: TestNode,
  { token }: Pick<Person, 'token'>,
  path: string,
): Promise<{ rest: () => Promise<'cut' | 'whole'> }> {
  const headers = { authorization: `Bearer ${token}` }
  const response = await new Promise<IncomingMessage>((resolve, reject) =>
    httpsRequest({ host: '127.0.0.1', port: node.port, path, ca: node.ca, agent: false, headers }, resolve)
      .on('error', reject)
      .end(),
  )
  const rest = async () => {
    try {
      for await (const _ of response);
      return 'whole'
    } catch {
      return 'cut'
    }
  }
  return { rest }
}

/** Announces an upload. @param content all of it, or its beginning @returns its path */
export async function announce(
  node: Pick<TestNode, 'port' | 'ca'>,
  person: Person,
  { size, name, type = 'application/octet-stream', preview }: AboutFile & { size: number },
  content?: Uint8Array,
): Promise<string> {
  const base64 = (text: string) => Buffer.from(text).toString('base64')
  const answer = await ask(node, person, '/files/uploads', {
    method: 'POST',
    ...(content !== undefined && { body: content }),
    headers: {
      ...(content !== undefined && { 'content-type': contentType }),
      'upload-length': String(size),
      'upload-metadata': [
        `filename ${base64(name)},filetype ${base64(type)}`,
        ...(preview === undefined ? [] : [`preview ${base64(preview)}`]),
      ].join(),
    },
  })
  if (answer?.status !== 201) throw new Error(`the upload was refused: ${answer?.status} ${answer?.body}`)
  return answer.headers.location ?? ''
}

export const patch = (
  node: Pick<TestNode, 'port' | 'ca'>,
  person: Person,
  path: string,
  { from, ...more }: FileRequest & { from: number },
): Promise<FileAnswer | null> =>
  ask(node, person, path, {
    method: 'PATCH',
    ...more,
    headers: {
      'content-type': contentType,
      'upload-offset': String(from),
      ...more.headers,
    },
  })

/** Uploads a whole file. @returns its id */
export async function upload(
  node: Pick<TestNode, 'port' | 'ca'>,
  person: Person,
  content: Uint8Array,
  about: AboutFile,
): Promise<string> {
  const path = await announce(node, person, { ...about, size: content.length })
  if (content.length > 0) {
    const answer = await patch(node, person, path, { from: 0, body: content })
    if (answer?.status !== 204) throw new Error(`the upload failed: ${answer?.status} ${answer?.body}`)
  }
  return path.split('/').at(-1) ?? ''
}

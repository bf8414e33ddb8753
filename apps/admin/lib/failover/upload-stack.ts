import type { UploadOptions } from '@holdfast/api/client/upload'
import { realmFor } from './realms.ts'

/** Requests for the tus client, whose own stack can only use the page's `XMLHttpRequest`. */
export const uploadStack: NonNullable<UploadOptions['httpStack']> = {
  getName: () => 'realm',
  createRequest(method, url) {
    const request = new (realmFor(url).XMLHttpRequest)()
    request.open(method, url)
    const headers = new Map<string, string>()
    const getUnderlyingObject = () => request
    const response = {
      getUnderlyingObject,
      getStatus: () => request.status,
      getHeader: (name: string) => request.getResponseHeader(name) ?? undefined,
      getBody: () => request.responseText,
    }
    return {
      getUnderlyingObject,
      getMethod: () => method,
      getURL: () => url,
      getHeader: (name) => headers.get(name),
      setHeader: (name, value) => void headers.set(name, value),
      setProgressHandler: (handler) =>
        request.upload.addEventListener('progress', ({ loaded }) => handler(loaded)),
      abort: async () => request.abort(),
      send: (body) =>
        new Promise((resolve, reject) => {
          for (const [name, value] of headers) request.setRequestHeader(name, value)
          request.addEventListener('load', () => resolve(response))
          request.addEventListener('error', reject)
          request.send(body)
        }),
    }
  },
}

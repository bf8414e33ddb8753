/**
 * Messages by one plain request, for alarm systems and scripts: `POST /hooks/CHANNEL/TOKEN`, or `/hooks/CHANNEL` with the token
 * in the header. A cookie does not count here, so a page from elsewhere sends nothing in the name of who looks at it.
 *
 * 1. The token says whose budget this uses · 2. the body is read, within its bound · 3. the message is stored, and the answer
 * says where.
 */
import type { IncomingMessage } from 'node:http'
import { refusalOf } from '@holdfast/api/contract/access'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { type MessagePost, messagePost } from '@holdfast/api/contract/messages'
import { signatureHeader } from '../services/tokens/outgoing.ts'
import type { Admission } from './admission.ts'
import { methodAllowed } from './answers.ts'
import type { HttpDependencies } from './dependencies.ts'
import { keptOut } from './errors.ts'
import type { Routed } from './onward.ts'
import { answerCall, fieldsOf } from './plain-call.ts'
import { decodePath, headerToken, originOf } from './request.ts'

export const hooksPrefix = '/hooks/'

export async function handleHook(
  dependencies: HttpDependencies,
  admission: Admission,
  { request, response, path, onward }: Routed,
): Promise<void> {
  if (!methodAllowed(request, response, ['POST'])) return
  const [channel = '', inPath] = path.slice(hooksPrefix.length).split('/').map(decodePath)
  await answerCall(admission, {
    request,
    response,
    onward,
    tooLarge,
    maxBytes: limits.frameBytes,
    caller: () => callerOf(dependencies, request, inPath ?? headerToken(request)),
    work: (caller, text) => {
      // The token may have been revoked while the body came.
      const lapse = dependencies.lapseOf(caller)
      if (lapse !== null) throw lapse
      return dependencies.services.messages.post(messageOf(request, channel, text), caller)
    },
  })
}

/** The program whose token it is. @throws HoldfastError why it may not come in */
async function callerOf(
  dependencies: HttpDependencies,
  request: IncomingMessage,
  token: string | null,
): Promise<Caller> {
  const closed = dependencies.closed()
  if (closed !== null) throw keptOut(closed)
  if (request.headers[signatureHeader.toLowerCase()] !== undefined)
    throw new HoldfastError(
      'conflict',
      'A webhook takes nothing from another one of Holdfast: two could post for ever.',
    )
  if (token === null || token === '')
    throw new HoldfastError('unauthenticated', 'The address ends with the token, or a header has it.')
  const credentials = { token, viaCookie: false, proof: null, method: 'POST', path: hooksPrefix }
  const caller = await dependencies.authenticate(credentials, originOf(request))
  if (caller.can === undefined)
    throw new HoldfastError(
      'forbidden',
      "Only a program's token counts here: holdfast webhook create CHANNEL",
    )
  const refusal = refusalOf('messages.post', caller)
  if (refusal === null) return caller
  dependencies.services.security.refused(caller, 'messages.post')
  throw refusal
}

const tooLarge = () =>
  new HoldfastError('too-large', `A message may have ${limits.bodyBytes} bytes of text at most.`)

/** Plain text is the message; JSON has `text`. What else belongs to it stands in the address or in the JSON. */
function messageOf(request: IncomingMessage, channel: string, body: string): MessagePost {
  const query = (request.url ?? '').replace(/^[^?]*/, '')
  const isJson = request.headers['content-type']?.startsWith('application/json') === true
  // A command puts a line end behind it.
  const message: { text?: unknown } = isJson ? fieldsOf(body) : { text: body.replace(/\r?\n$/, '') }
  const value = { ...Object.fromEntries(new URLSearchParams(query)), ...message, channel }
  if (typeof value.text === 'string' && Buffer.byteLength(value.text) > limits.bodyBytes) throw tooLarge()
  const parsed = messagePost.safeParse(value)
  if (parsed.success) return parsed.data
  const [issue] = parsed.error.issues
  throw new HoldfastError(
    'bad-request',
    [issue?.path.join('.'), issue?.message].filter(Boolean).join(': ').slice(0, 300),
  )
}

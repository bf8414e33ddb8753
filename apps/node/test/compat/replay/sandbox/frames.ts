/**
 * `frames.ts CHANNEL FILE...`: sends each file as a message of the client protocol, and prints the answers. The owner's
 * token and the channel's id replace those of the manual. Frames that answer no request have no fixed order, and are left out.
 */
import { on } from 'node:events'
import { readFileSync } from 'node:fs'
import { WebSocket } from 'ws'

interface Frame {
  t: string
  id?: string | number
  channels?: { id: string; name: string }[]
}

const [channelName, ...files] = process.argv.slice(2)
const unanswered = ['mark', 'watch', 'presence', 'typing', 'sound', 'unsubscribe', 'visibility']
const answers = ['hello', 'ready', 'ack', 'error', 'synced', 'pong', 'result']
const guardMs = 90_000
const framesOf = (text: string): Frame[] => [JSON.parse(text)].flat()

const socket = new WebSocket('wss://localhost:7443/client/v1', { ca: readFileSync('ca.pem') })
const incoming = on(socket, 'message', { close: ['close'], signal: AbortSignal.timeout(guardMs) })
let channel = ''

async function printAnswers(count: number): Promise<void> {
  const isAnswer = ({ t, id }: Frame) => answers.includes(t) || (t === 'page' && id !== undefined)
  const received: Frame[] = []
  while (received.filter(isAnswer).length < count) {
    const { value, done } = await incoming.next()
    if (done) throw new Error('The node closed the connection.')
    received.push(...framesOf(String(value[0])).filter((frame) => isAnswer(frame) || frame.t === 'page'))
  }
  for (const frame of received.toSorted((a, b) => String(a.id ?? '').localeCompare(String(b.id ?? '')))) {
    channel = frame.channels?.find(({ name }) => name === channelName)?.id ?? channel
    console.log(JSON.stringify(frame))
  }
}

const texts = files.map((file) => readFileSync(file, 'utf8'))
if (!texts[0]?.includes('"auth"')) texts.unshift('{"t":"auth","token":""}')
await printAnswers(1)
for (const text of texts) {
  socket.send(
    text
      .replace(/"token":"[^"]*"/, `"token":"${process.env.SESSION}"`)
      .replaceAll(/CHANNEL|c_0mwtg53ns30my7ucoj1u/g, channel),
  )
  await printAnswers(framesOf(text).filter(({ t }) => !unanswered.includes(t)).length)
}
socket.close()

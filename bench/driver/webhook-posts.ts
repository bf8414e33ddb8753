// Posts to a webhook at a steady rate until it is ended, then prints how many a second were stored: node webhook-posts.ts URL RATE [FILE].
// FILE has the texts as a JSON array.
import { readFileSync } from 'node:fs'
import { Agent, request } from 'node:https'

/** Messages that wait for their answer at most; a program may have so many calls open. */
const window = 60
const tickMs = 10
const [url = '', rate = '1000', file] = process.argv.slice(2)
const texts: string[] = file
  ? JSON.parse(readFileSync(file, 'utf8'))
  : Array.from({ length: 7 }, (_, index) => `Pump ${index} is hot`)
const agent = new Agent({ keepAlive: true, maxSockets: window, rejectUnauthorized: false })
const startedAt = performance.now()
let [sent, stored, open] = [0, 0, 0]

function post(): void {
  sent += 1
  open += 1
  const outgoing = request(
    url,
    { agent, method: 'POST', headers: { 'content-type': 'text/plain' } },
    (answer) => {
      answer.resume()
      answer.on('end', () => {
        open -= 1
        if (answer.statusCode === 200) stored += 1
      })
    },
  )
  outgoing.on('error', () => {
    open -= 1
  })
  outgoing.end(texts[sent % texts.length])
}

setInterval(() => {
  const due = ((performance.now() - startedAt) / 1000) * Number(rate)
  while (sent < due && open < window) post()
}, tickMs)
process.on('SIGTERM', () => {
  console.log(Math.round(stored / ((performance.now() - startedAt) / 1000)))
  process.exit(0)
})

// Answers "ping …" with "pong …", each once, whatever happens to it or to the node.
//   curl --cacert ca.pem -O https://NODE:7443/sdk/holdfast-client.tgz && npm install ./holdfast-client.tgz
//   holdfast token create ponger --channels ops --can read,post
//   node bot.js https://NODE:7443          with the token in the file `token`, and the node's /ca.pem
import { readFileSync } from 'node:fs'
import { connect, fileStore } from '@holdfast/client'

const holdfast = await connect({
  url: process.argv[2],
  ca: readFileSync('ca.pem', 'utf8'),
  token: readFileSync('token', 'utf8').trim(),
  store: fileStore('bot.state'),
})
holdfast.onMessage(/^ping (.*)/, (message, [, word]) => message.reply(`pong ${word}`))
holdfast.onStatus(({ state, error }) => console.log(state, error?.message ?? ''))
console.log(`${holdfast.name} is in ${holdfast.channels.map(({ name }) => name).join(', ')}`)

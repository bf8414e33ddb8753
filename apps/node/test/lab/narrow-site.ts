import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { pinnedNode } from '../node-process.ts'
import { Lab } from './lab.ts'
import { LabNode } from './lab-node.ts'
import type { SitePlan, SiteReport } from './site-client.ts'

const program = join(import.meta.dirname, 'site-client.ts')
const person = { name: 'olga', password: 'correct-horse-battery' }

/** A site whose line to home carries so much, and what becomes of urgent messages there while a file crosses it. */
export async function urgentBesideFile(plan: {
  kbits: number
  bytes: number
  delayMs?: number
  /** Share of the packets. */
  loss?: number
}): Promise<SiteReport> {
  await using lab = await Lab.create({ nodes: 2 })
  const core = new LabNode(lab, 'hf1')
  // The download must cross the link.
  const site = new LabNode(lab, 'hf2', { flags: ['--file-cache-mb', '0'] })
  await core.initialize({ facility: 'Testbed', admin: person.name, password: person.password })
  await core.start()
  const env = { XDG_CONFIG_HOME: join(lab.folder, 'config') }
  const output = async (node: LabNode, ...words: string[]) => {
    const done = await node.holdfast(words, env)
    if (done.code !== 0) throw new Error(`holdfast ${words.join(' ')} failed: ${done.stderr}`)
    return done.stdout
  }
  const file = (name: string, text: string) => {
    const path = join(lab.folder, name)
    writeFileSync(path, text, { mode: 0o600 })
    return path
  }
  const credentials = ['--user', person.name, '--password-file', file('password', person.password)]
  await output(
    core,
    'login',
    '--url',
    core.url,
    '--ca',
    file('ca.pem', core.ca),
    ...credentials,
    '--no-device',
  )
  const { code } = JSON.parse(await output(core, 'edge', 'invite', 'pier', '--json')) as { code: string }
  const words = ['--code-file', file('code', code), '--data', site.dataDir, '--node', 'pier']
  await output(site, 'edge', 'join', ...words)
  if (plan.delayMs) await lab.delay(site.host, core.host, plan.delayMs, [7443])
  await site.start()
  const client = lab.spawn(site.host, [pinnedNode, program])
  const lines = createInterface({ input: client.stdout! })[Symbol.asyncIterator]()
  const say = (text: string) => client.stdin?.write(`${text}\n`)
  const told = async () => {
    const line = await lines.next()
    if (line.done) throw new Error(`the client at the site has ended\n${site.log.slice(-4000)}`)
    return line.value
  }
  say(JSON.stringify({ url: site.url, ca: core.ca, person, bytes: plan.bytes } satisfies SitePlan))
  await told()
  await lab.narrow(site.host, plan.kbits)
  if (plan.loss) await lab.lose(site.host, plan.loss)
  say('go')
  return JSON.parse(await told()) as SiteReport
}

/** Root's side of the shared address: it validates the daemon's request, writes keepalived's configuration, and starts or stops it. */
import { chmod, mkdir, readFile, rm, stat } from 'node:fs/promises'
import { formatSharedAddress, isHostAddress, isInSubnet } from '@holdfast/api/contract/shared-address'
import * as z from 'zod'
import { readSmallFile } from '../../platform/daemons-folder.ts'
import { atomicWriteFile } from '../../platform/files.ts'
import type { AppliancePaths } from '../paths.ts'
import type { RunTool } from '../tools.ts'
import { type AddressRequest, addressFiles, addressRequestSchema } from './files.ts'
import { checkScript, keepalivedConfig, probeScript } from './keepalived-config.ts'

const unit = 'holdfast-keepalived.service'
const maxRequestBytes = 4096

/** Output of `ip -json address`. */
const cardsSchema = z.array(
  z.object({
    ifname: z.string(),
    ifindex: z.int(),
    addr_info: z.array(z.object({ local: z.string().optional(), prefixlen: z.int().optional() })),
  }),
)

export async function configureSharedAddress(paths: AppliancePaths, run: RunTool): Promise<void> {
  const files = addressFiles(paths)
  await mkdir(paths.keepalived, { recursive: true })
  await chmod(paths.keepalived, 0o755)
  const read = () => readSmallFile(files.request, maxRequestBytes).catch(() => 'null')
  // The path unit does not report a change that happens while this program runs, so the file is read again.
  for (let applied: string | null = null, text = await read(); text !== applied; text = await read()) {
    const problem = await apply(text, paths, run).catch((error: Error) => error.message)
    await atomicWriteFile(files.problem, problem ?? '', 0o644)
    applied = text
  }
}

async function apply(text: string, paths: AppliancePaths, run: RunTool): Promise<undefined> {
  const files = addressFiles(paths)
  const previous = await readFile(files.config, 'utf8').catch(() => null)
  const request = parseRequest(text)
  if (request === null) {
    if (previous !== null) await run('systemctl', ['stop', unit])
    await rm(files.config, { force: true })
    return
  }
  const user = (await stat(paths.sharedAddress)).uid === 0 ? 'root' : 'holdfast'
  const { ifname: card, ifindex } = await cardFor(request, run)
  const binding = `# Interface ${card}, index ${ifindex}\n`
  const config = keepalivedConfig(request, { card, user, files }) + binding
  // A restart leaves neither sockets nor the address on the previous interface.
  if (previous !== null && !previous.endsWith(binding)) await run('systemctl', ['stop', unit])
  await atomicWriteFile(files.probe, probeScript(request.address, card, files), 0o644)
  await atomicWriteFile(files.check, checkScript(files), 0o644)
  await atomicWriteFile(files.config, config, 0o644)
  await run('systemctl', [config === previous ? 'start' : 'reload-or-restart', unit])
}

function parseRequest(text: string): AddressRequest | null {
  try {
    return addressRequestSchema.nullable().parse(JSON.parse(text))
  } catch {
    // The parser's message would quote a file that root has read.
    throw new Error('The request for the shared address is invalid.')
  }
}

/** The daemon is not trusted, so it gets only an address of a subnet that the machine is in. */
async function cardFor(request: AddressRequest, run: RunTool): Promise<{ ifname: string; ifindex: number }> {
  const { address, prefix, own, peers } = request
  const members = [own, ...peers]
  const cards = cardsSchema.parse(JSON.parse(await run('ip', ['-json', 'address', 'show'])))
  const card = cards.find(({ addr_info }) =>
    addr_info.some(({ local, prefixlen }) => local === own && prefixlen === prefix),
  )
  if (card === undefined || !/^[\w.-]+$/.test(card.ifname) || card.ifname === 'lo')
    throw new Error(`No network interface has the address ${own}/${prefix}.`)
  if (!isHostAddress(request) || members.includes(address) || !members.every((m) => isInSubnet(request, m)))
    throw new Error(`${formatSharedAddress(request)} is not a free address in the members' subnet.`)
  return card
}

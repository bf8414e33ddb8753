/** The core's copy of the bundle for its sites. Every member keeps one, because a site may connect to any of them. */
import { existsSync, linkSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { maxBundleBytes } from '@holdfast/api/contract/updates'
import * as z from 'zod'
import type { Authority } from '../../../../data/authority.ts'
import { memberCall } from '../../../../data/calls/definition.ts'
import { type Bundle, readBundle } from '../../../../machine/bundle/bundle.ts'
import type { AppliancePaths } from '../../../../machine/paths.ts'
import { freeBytesAt, mustHaveRoom } from '../../../../machine/update/preflight.ts'
import { appendPart, bytesOf } from '../../../../platform/partial-file.ts'
import { newId } from '../../../../platform/random.ts'
import type { Actor } from '../../../../state/commands.ts'
import type { SiteBundle } from '../../../../state/site-update.ts'
import { readPart } from '../bundle-store.ts'
import { partAnswer, partMs } from '../rollout-member.ts'

const partCall = memberCall(
  'update.site-part',
  z.object({ file: z.string().max(40), offset: z.int().min(0).max(maxBundleBytes) }),
  partAnswer,
  { timeoutMs: partMs },
)

export const missingBundle = () =>
  new HoldfastError('conflict', 'No available core node has the bundle for the sites. Upload it again.')

type Options = Pick<Authority, 'folder' | 'directory' | 'proposer' | 'nodeCalls'> & { paths: AppliancePaths }

export class BundleArchive {
  readonly #o: Options
  readonly #folder: string
  /** Files that the state does not name yet. */
  readonly #adding = new Set<string>()

  constructor(options: Options) {
    this.#o = options
    this.#folder = join(options.paths.uploads, 'for-sites')
    options.nodeCalls.handle(partCall, async ({ file, offset }) => {
      const { path } = this
      if (path === null || file !== this.bundle?.file) throw missingBundle()
      return { data: (await readPart(path, offset)).toString('base64') }
    })
  }

  get bundle(): SiteBundle | null {
    return this.#o.directory.settings.get('site-bundle')
  }

  /** This node's verified copy; null: it has none. */
  get path(): string | null {
    const path = this.bundle && join(this.#folder, this.bundle.file)
    return path !== null && existsSync(path) ? path : null
  }

  /** Stores a verified bundle as a hard link, which takes no space and outlasts the original file. */
  async add({ id, version, compatible, contents, file: source }: Bundle, actor: Actor): Promise<void> {
    const file = newId('ub')
    const path = join(this.#folder, file)
    this.#adding.add(file)
    try {
      mkdirSync(this.#folder, { recursive: true, mode: 0o700 })
      linkSync(source, path)
      await this.#o.proposer.propose('siteUpdate.storeBundle', actor, {
        ...{ id, file, bytes: bytesOf(path), version, compatible, minVersion: contents.minVersion },
        architectures: contents.artefacts.flatMap(({ kind, arch }) => (kind === 'deb' && arch ? [arch] : [])),
      })
    } finally {
      this.#adding.delete(file)
    }
  }

  /** The ID of a core node that has the bundle; null: none answers. */
  async holder({ file, bytes }: SiteBundle): Promise<string | null> {
    const { folder, directory, nodeCalls } = this.#o
    for (const id of new Set([folder.identity.nodeId, ...directory.nodes.keys()]))
      if (await nodeCalls.call(partCall, id, { file, offset: bytes }).catch(() => null)) return id
    return null
  }

  deleteOthers(): void {
    if (!existsSync(this.#folder)) return
    const kept = [this.bundle?.file, `${this.bundle?.file}.part`, ...this.#adding]
    for (const name of readdirSync(this.#folder))
      if (!kept.includes(name)) rmSync(join(this.#folder, name), { force: true })
  }

  /** Fetches and verifies this node's copy, resuming a partial one. */
  async copy(bundle: SiteBundle, signal: AbortSignal): Promise<void> {
    const { nodeCalls, paths } = this.#o
    const { file, bytes } = bundle
    const from = await this.holder(bundle)
    if (from === null) throw missingBundle()
    const partial = join(this.#folder, `${file}.part`)
    mustHaveRoom(bytes - bytesOf(partial), freeBytesAt(paths.node))
    for (let offset = bytesOf(partial); offset < bytes;) {
      signal.throwIfAborted()
      const data = Buffer.from((await nodeCalls.call(partCall, from, { file, offset })).data, 'base64')
      if (data.length === 0) throw missingBundle()
      offset = await appendPart(partial, { offset, bytes: data, what: 'bundle' })
    }
    try {
      if ((await readBundle(partial, paths.releaseRoot, 'for the sites')).id !== bundle.id)
        throw missingBundle()
      renameSync(partial, join(this.#folder, file))
    } finally {
      rmSync(partial, { force: true })
    }
  }
}

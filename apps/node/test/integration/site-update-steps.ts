/** The steps by which a core's staff updates its edge nodes and relays. `bundle` is the path of version 0.2.0. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { checkBundle } from '@holdfast/api/client/check-bundle'
import { uploadInParts } from '@holdfast/api/client/upload-parts'
import type { SiteUpdateState } from '@holdfast/api/contract/site-updates'
import type { UpdateUpload } from '@holdfast/api/contract/updates'
import { uploadChunkBytes } from '@holdfast/api/contract/uploads'
import { expect } from 'vitest'
import { bytesOf } from '../../src/platform/partial-file.ts'
import type { TestNode } from '../harness.ts'

export const patience = { timeout: 120_000, interval: 200 }
export const kb = 1024

export function upload(bundle: string, send: (part: UpdateUpload) => Promise<{ bytes: number }>) {
  const whole = readFileSync(bundle)
  const part = async (offset: number) => whole.toString('base64', offset, offset + uploadChunkBytes)
  return uploadInParts({ size: whole.length, part }, send, {})
}

export function staffAt(bundle: string, api: () => TestNode['owner']['api']) {
  const site = async (id: string) =>
    (await api().siteUpdates.list.query()).sites.find((each) => each.id === id)
  const siteOrNull = (id: string) => site(id).catch(() => null)
  return {
    site,
    store: async () => {
      // Until a site has reported, the core knows only the version of the program under test.
      await expect
        .poll(async () => (await api().siteUpdates.list.query()).sites, patience)
        .toMatchObject([{ version: '0.1.0' }])
      await upload(bundle, (part) => api().siteUpdates.upload.mutate(part))
      await checkBundle(api().siteUpdates)
    },
    send: async (id: string) => {
      await expect.poll(() => siteOrNull(id), patience).toMatchObject({ whyNotSend: null })
      const stored = (await api().siteUpdates.list.query()).bundle
      await api().siteUpdates.send.mutate({ bundle: stored?.id ?? '', sites: [id] })
    },
    reaches: (id: string, state: SiteUpdateState) =>
      expect.poll(() => siteOrNull(id), patience).toMatchObject({ isConnected: true, update: { state } }),
    fileQuota: (id: string, files: number | null) =>
      api().edges.line.mutate({ id, line: { hourlyKb: { files } } }),
    alerts: async () =>
      (await api().alerts.list.query()).alerts.filter(({ code }) => code.startsWith('site-update-failed')),
  }
}

export const copyAt = ({ dataDir }: TestNode) => join(dataDir, 'updates/from-core/upload.raucb')
export const receives = (node: TestNode, bytes: number) =>
  expect.poll(() => bytesOf(copyAt(node)), patience).toBeGreaterThan(bytes)
export const storedAt = ({ dataDir }: TestNode) => readdirSync(join(dataDir, 'updates/for-sites'))

/** The steps by which a core's staff updates its edge nodes and relays. `bundle` is the path of version 0.2.0. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { checkBundle } from '@holdfast/api/client/check-bundle'
import type { SiteUpdateState } from '@holdfast/api/contract/site-updates'
import { expect } from 'vitest'
import { bytesOf } from '../../src/platform/partial-file.ts'
import type { TestNode } from '../harness.ts'

export const patience = { timeout: 120_000, interval: 200 }
export const kb = 1024

export function staffAt(bundle: string, api: () => TestNode['owner']['api']) {
  const site = async (id: string) =>
    (await api().siteUpdates.list.query()).sites.find((each) => each.id === id)
  const siteOrNull = (id: string) => site(id).catch(() => null)
  return {
    site,
    store: async (core: TestNode, token = core.owner.token) => {
      // Until a site has reported, the core knows only the version of the program under test.
      await expect
        .poll(async () => (await api().siteUpdates.list.query()).sites, patience)
        .toMatchObject([{ version: '0.1.0' }])
      await core.upload(readFileSync(bundle), { purpose: 'siteUpdates', token })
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

/** A login follows the facility's CA: 1. it takes the new one, for which the one before vouches · 2. at the end it forgets that one. */
import { X509Certificate } from 'node:crypto'
import type { Api } from '@holdfast/api/client/api'
import type { createNodeFetch } from '@holdfast/api/client/node'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { loadProfile, type Profile, saveProfile } from './profile.ts'

const pemPattern = /-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/g

interface Met {
  /** The certificate that the node has shown, with what came behind it. */
  shown: X509Certificate
  url: string
  fetch: ReturnType<typeof createNodeFetch>
  api: Api
}

export async function followCa(name: string, known: Profile, { shown, url, fetch, api }: Met): Promise<void> {
  const bridge = shown.issuerCertificate
  if (bridge === undefined) {
    // Step 2: nobody vouches for the new one any more.
    const { newCa } = known
    if (newCa !== undefined && shown.verify(new X509Certificate(newCa).publicKey))
      await change(name, known, { ca: newCa, newCa: undefined })
    return
  }
  const keys = (known.ca.match(pemPattern) ?? []).map((pem) => new X509Certificate(pem).publicKey)
  // Every edge node can show a good certificate, and put behind it what it likes.
  const isVouchedFor = bridge.ca && keys.some((key) => bridge.verify(key))
  if (!isVouchedFor || keys.some((key) => key.equals(bridge.publicKey))) return
  const offered = new X509Certificate(await (await fetch(`${url}/ca.pem`, {})).text())
  if (!offered.publicKey.equals(bridge.publicKey) || !offered.verify(bridge.publicKey)) return
  const newCa = offered.toString()
  await change(name, known, { ca: `${known.ca.trimEnd()}\n${newCa}`, newCa })
  // The nodes count those who still need the one before.
  const check = await api.ca.check.query().catch((error: unknown) => {
    // The command may have signed out.
    if (error instanceof HoldfastError && error.code === 'session-ended') return null
    throw error
  })
  if (check?.fingerprint === offered.fingerprint256) await api.ca.confirm.mutate(check)
}

/** A login or logout that came between is left alone. */
async function change(name: string, known: Profile, trust: Pick<Profile, 'ca' | 'newCa'>): Promise<void> {
  const now = await loadProfile(name)
  if (now !== null && now.token === known.token) await saveProfile(name, { ...now, ...trust })
}

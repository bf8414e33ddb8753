import { afterAll, expect, test } from 'vitest'
import { caExtension, SitePki } from '../../../../test/site-pki.ts'
import { readFiles } from './formats/read-files.ts'
import { holdOf, validateRenewal } from './held-certificate.ts'
import type { Validated } from './validate.ts'

const [pki, other] = [new SitePki(), new SitePki()]
afterAll(() => {
  for (const each of [pki, other]) each[Symbol.dispose]()
})

const names = ['chat.site.test']
const rules = { reserved: [], facility: [], forbidden: [] }
const dayMs = 86_400_000
const directoryWith = (anchors: string[], version = '99.0.0') =>
  ({
    nodes: new Map([['n_1', { version }]]),
    settings: { get: (key: string) => (key === 'certificate.anchors' ? anchors : null) },
  }) as never

async function renew(from: SitePki, id: string, inService: Validated | null, by = 'issuing') {
  from.issue(id, names, { by })
  const files = [`${id}.crt`, `${id}.key`].map((name) => ({ name, bytes: Buffer.from(from.text(name)) }))
  return validateRenewal(
    await readFiles(files),
    { source: 'files', now: Date.now(), rules, names },
    inService,
  )
}

test('another intermediate CA under the same root needs no confirmation', async () => {
  const { certificate } = await renew(pki, 'first', null)
  pki.issue('next', [], { by: 'root', days: 1000, extensions: [caExtension] })
  expect((await renew(pki, 'second', certificate, 'next')).change).toBeNull()
})

test('another root waits until it is accepted, or until the certificate in service expires', async () => {
  const { certificate } = await renew(pki, 'first', null)
  const renewal = await renew(other, 'foreign', certificate)
  const anchor = renewal.change?.anchor ?? ''
  expect((await renew(other, 'again', certificate)).change?.anchor).toBe(anchor)
  const { notAfter } = certificate.view
  const at = (now: number, directory = directoryWith([])) => holdOf(renewal, directory, now)
  expect(at(Date.now())).toMatchObject({ level: 'warning', code: `site-certificate-anchor:${anchor}` })
  expect(at(notAfter - dayMs)?.level).toBe('alert')
  expect(at(notAfter)).toBeNull()
  expect(at(Date.now(), directoryWith([anchor]))).toBeNull()
  // The previous release could not store a confirmation.
  expect(at(Date.now(), directoryWith([], '0.5.0'))).toBeNull()
})

/** The keys of a vendor, as the build makes and withdraws them, before the check that every machine makes of a bundle. */
import { execFileSync } from 'node:child_process'
import { copyFileSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { readBundle } from '../../apps/node/src/machine/bundle/bundle.ts'
import { BundleWorkshop } from '../../apps/node/src/machine/bundle/bundle-fixture.ts'
import { repoRoot } from './programs.ts'

let workshop: BundleWorkshop
const openssl = (...args: string[]) => execFileSync('openssl', args, { cwd: workshop.folder, stdio: 'pipe' })
const withdraw = () =>
  execFileSync(process.execPath, ['scripts/appliance.mjs', 'withdraw'], {
    cwd: repoRoot,
    env: { ...process.env, HOLDFAST_KEYS: workshop.folder },
  })
const signedBy = (vendor: string, name = vendor) => workshop.bundle(name, { vendor, version: '0.2.0' })
const read = (file: string, root = 'release-ca.pem') => readBundle(file, workshop.path(root))

/** A bundle by a certificate of the root with this extension. */
function signedWith(name: string, extension: string, days = 30): string {
  writeFileSync(workshop.path(`${name}.ext`), extension)
  openssl('genpkey', '-algorithm', 'EC', '-pkeyopt', 'ec_paramgen_curve:P-256', '-out', `${name}.key`)
  openssl('req', '-new', '-key', `${name}.key`, '-subj', `/CN=${name}`, '-out', `${name}.csr`)
  const by = ['-CA', 'release-ca.pem', '-CAkey', 'release-ca.key', '-days', String(days)]
  openssl('x509', '-req', '-in', `${name}.csr`, ...by, '-extfile', `${name}.ext`, '-out', `${name}.pem`)
  return signedBy(name)
}

beforeAll(async () => {
  workshop = await BundleWorkshop.open()
  workshop.vendor('release')
  copyFileSync(workshop.path('release-ca.pem'), workshop.path('at-first.pem'))
})
afterAll(() => workshop[Symbol.asyncDispose]())

test.each([
  ['a server', 'extendedKeyUsage=serverAuth'],
  ['mail', 'extendedKeyUsage=emailProtection'],
  ['an authority', 'basicConstraints=critical,CA:TRUE'],
])('regression: the vendor’s certificate for %s signs no release', async (name, extension) => {
  const file = signedWith(name.replace(' ', '-'), extension)
  await expect(read(file)).rejects.toThrow('a key that is not authorised to sign releases')
})

test('regression: withdrawn and expired keys sign nothing for machines that know of it; the new one is good for all', async () => {
  const expired = signedWith('expired', 'extendedKeyUsage=codeSigning', -1)
  const first = signedBy('release', 'first')
  withdraw()
  const second = signedBy('release', 'second')
  await read(second)
  withdraw()
  const third = signedBy('release', 'third')
  for (const file of [first, second])
    await expect(read(file)).rejects.toThrow('a key that the vendor has revoked')
  await expect(read(expired)).rejects.toThrow('a key that has expired')
  for (const root of ['release-ca.pem', 'at-first.pem']) await read(third, root)
})

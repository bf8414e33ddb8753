// Keys of a release: an offline root that images trust, and the release certificate below it that signs. Set-up sticks are
// signed in daily work, so they have a key of their own, which can sign no update.
// A vendor gives its own with HOLDFAST_KEYS; otherwise a set for this checkout alone is made, once.
import { execFileSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../../scripts/lib/prepare.mjs'
import { StepError, step } from '../../scripts/lib/run.mjs'
import { tool } from './lib.mjs'

const days = 7300
const names = ['release-ca.pem', 'release.pem', 'release.key', 'setup-ca.pem']

const keysFolder = () => process.env.HOLDFAST_KEYS || join(root, '.appliance/keys')

/** @returns folder with release-ca.pem, release.pem, release.key and setup-ca.pem */
export async function releaseKeys() {
  const given = process.env.HOLDFAST_KEYS
  const folder = keysFolder()
  const missing = names.filter((name) => !existsSync(join(folder, name)))
  if (missing.length === 0) return folder
  if (given) throw new StepError(`HOLDFAST_KEYS is ${given}, where ${missing.join(', ')} is missing`)
  await step('Creating keys that only this checkout trusts', () => createDevelopmentKeys(folder))
  return folder
}

/** Concurrent first builds must not mix their keys and certificates, so the first complete set wins. */
async function createDevelopmentKeys(folder) {
  const name = 'Holdfast development'
  if (existsSync(folder)) return await makeKeys(folder, name)
  const staged = `${folder}.${process.pid}`
  try {
    await makeKeys(staged, name)
    renameSync(staged, folder)
  } catch (error) {
    if (error.code !== 'ENOTEMPTY') throw error
  } finally {
    rmSync(staged, { recursive: true, force: true })
  }
}

/**
 * What signs set-up files; nothing else has to be in the folder. Keys that were made before 0.2 have none for that: their images
 * trust the release root.
 * @returns files of the certificate and its key
 */
export function setupSigner() {
  const folder = keysFolder()
  const signer = [
    ['setup-ca.pem', 'setup.key'],
    ['release.pem', 'release.key'],
  ]
    .map((pair) => pair.map((name) => join(folder, name)))
    .find((pair) => pair.every(existsSync))
  if (!signer)
    throw new StepError(
      'no image keys found: set HOLDFAST_KEYS to the folder with setup-ca.pem and setup.key',
    )
  return { certificate: signer[0], key: signer[1] }
}

const newKey = (to) =>
  tool('openssl', ['genpkey', '-quiet', '-algorithm', 'RSA', '-pkeyopt', 'rsa_keygen_bits:3072', '-out', to])

/** Makes a root, a release certificate below it, and the key for set-up files. */
export async function makeKeys(folder, name) {
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  const selfSigned = async (key, certificate, { title, usage }) => {
    await newKey(join(folder, key))
    await tool('openssl', [
      ...['req', '-x509', '-new', '-key', join(folder, key), '-subj', `/O=${name}/CN=${name} ${title}`],
      ...['-days', String(days), '-addext', 'basicConstraints=critical,CA:TRUE'],
      ...['-addext', `keyUsage=critical,${usage}`, '-out', join(folder, certificate)],
    ])
  }
  await selfSigned('release-ca.key', 'release-ca.pem', { title: 'root', usage: 'keyCertSign,cRLSign' })
  await makeReleaseKey(folder, folder, name)
  await selfSigned('setup.key', 'setup-ca.pem', { title: 'set-up', usage: 'digitalSignature,keyCertSign' })
}

/** Makes release.key and release.pem in `to`, below the root in `folder`. */
async function makeReleaseKey(folder, to, name) {
  const [key, request, extensions] = ['key', 'csr', 'ext'].map((suffix) => join(to, `release.${suffix}`))
  await newKey(key)
  await tool('openssl', [
    'req',
    '-new',
    '-key',
    key,
    '-subj',
    `/O=${name}/CN=${name} release`,
    '-out',
    request,
  ])
  writeFileSync(
    extensions,
    'basicConstraints=critical,CA:FALSE\nkeyUsage=critical,digitalSignature\nextendedKeyUsage=emailProtection,codeSigning\nsubjectKeyIdentifier=hash\nauthorityKeyIdentifier=keyid\n',
  )
  await tool('openssl', [
    ...['x509', '-req', '-in', request, '-days', String(days), '-extfile', extensions],
    ...['-CA', join(folder, 'release-ca.pem'), '-CAkey', join(folder, 'release-ca.key'), '-CAcreateserial'],
    ...['-out', join(to, 'release.pem')],
  ])
}

/**
 * `npm run appliance:withdraw`: makes a new release key, and puts the present one on the root's revocation list, which stands behind
 * the root in release-ca.pem. Machines refuse what it signs once they run a release that was built afterwards.
 */
export async function withdrawReleaseKey() {
  const folder = keysFolder()
  const file = (each) => join(folder, each)
  const missing = ['release-ca.pem', 'release-ca.key', 'release.pem'].filter(
    (each) => !existsSync(file(each)),
  )
  if (missing.length > 0)
    throw new StepError(`${missing.join(', ')} is missing in ${folder}: nothing was revoked`)
  const authority = new X509Certificate(readFileSync(file('release-ca.pem')))
  const work = mkdtempSync(file('withdrawing-'))
  try {
    // The list that is published is the only record: openssl's database is made from it.
    const serials = [
      ...listedSerials(file('release-ca.pem')),
      new X509Certificate(readFileSync(file('release.pem'))).serialNumber,
    ]
    const now = `${new Date().toISOString().replaceAll(/\D/g, '').slice(2, 14)}Z`
    const rows = [...new Set(serials)].map((serial) => `R\t${now}\t${now}\t${serial}\tunknown\t/CN=release\n`)
    writeFileSync(join(work, 'index'), rows.join(''))
    writeFileSync(
      join(work, 'config'),
      `[ca]\ndefault_ca=root\n[root]\ndatabase=${join(work, 'index')}\ndefault_md=sha256\n`,
    )
    await tool('openssl', [
      ...[
        'ca',
        '-gencrl',
        '-config',
        join(work, 'config'),
        '-crldays',
        String(days),
        '-out',
        join(work, 'list'),
      ],
      ...['-cert', file('release-ca.pem'), '-keyfile', file('release-ca.key')],
    ])
    await makeReleaseKey(folder, work, /^O=(.*)$/m.exec(authority.subject)?.[1] ?? 'Holdfast')
    writeFileSync(
      join(work, 'release-ca.pem'),
      authority.toString() + readFileSync(join(work, 'list'), 'utf8'),
    )
    for (const name of ['release-ca.pem', 'release.key', 'release.pem'])
      renameSync(join(work, name), file(name))
  } finally {
    rmSync(work, { recursive: true })
  }
  console.log(
    `Created a new release key in ${folder}. Build a release now: machines learn of the revocation when they install it.`,
  )
}

/** Serial numbers on the revocation list in a file, hex; none without a list. */
function listedSerials(file) {
  if (!readFileSync(file, 'utf8').includes('BEGIN X509 CRL')) return []
  const text = execFileSync('openssl', ['crl', '-in', file, '-noout', '-text'], { encoding: 'utf8' })
  return [...text.matchAll(/Serial Number: (\w+)/g)].map(([, serial]) => serial)
}

/** Signs a file: a detached CMS signature in DER, `FILE.sig`. */
export async function signFile(folder, path) {
  await tool('openssl', [
    'cms',
    '-sign',
    '-binary',
    '-noattr',
    '-in',
    path,
    '-signer',
    join(folder, 'release.pem'),
    '-inkey',
    join(folder, 'release.key'),
    '-outform',
    'DER',
    '-out',
    `${path}.sig`,
  ])
}

import { execFileSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@holdfast/db/folder-fixture'
import { expect, test } from 'vitest'
import { loadX509 } from '../trust/ca.ts'
import { nameConstraintsId, permittedNames } from '../trust/name-constraints.ts'
import { embeddedAuthority } from './embedded-authority.ts'

test('a CA with critical name constraints is signed again with the same key, name and constraints', async () => {
  using folder = temporaryFolder()
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ca.key -subj /CN=CA'
  const constraints = ['-addext', 'nameConstraints=critical,permitted;DNS:hall.internal']
  const certificate = execFileSync('openssl', [...request.split(' '), ...constraints], {
    cwd: folder.path,
    encoding: 'utf8',
    stdio: 'pipe',
  })
  const key = readFileSync(join(folder.path, 'ca.key'), 'utf8')
  expect(await embeddedAuthority({ certificate, key: null })).toBeNull()

  const reissued = (await embeddedAuthority({ certificate, key })) ?? ''
  const x509 = await loadX509()
  expect(new x509.X509Certificate(reissued).getExtension(nameConstraintsId)?.critical).toBe(false)
  const [before, after] = [new X509Certificate(certificate), new X509Certificate(reissued)]
  expect([after.subject, after.verify(before.publicKey)]).toEqual([before.subject, true])
  expect(permittedNames(reissued)).toEqual(permittedNames(certificate))
  expect(await embeddedAuthority({ certificate: reissued, key: null })).toBe(reissued)
})

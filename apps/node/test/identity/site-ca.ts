/** A site's private CA for the directories in tests. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { join } from 'node:path'

export interface SiteCertificate {
  /** PEM. */
  ca: string
  caFile: string
  certFile: string
  keyFile: string
}

/**
 * Writes a new CA and its server certificate into the folder.
 * @param days negative for an expired certificate
 */
export function siteCertificate(folder: string, host: string, days = 1): SiteCertificate {
  const openssl = (args: string) => execFileSync('openssl', args.split(' '), { cwd: folder, stdio: 'pipe' })
  const newKey = '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
  const name = `subjectAltName=${isIP(host) ? 'IP' : 'DNS'}:${host}`
  openssl(`req -x509 ${newKey} -keyout ca.key -out ca.pem -subj /CN=Site-CA`)
  openssl(`req ${newKey} -keyout server.key -out csr -subj /CN=directory -addext ${name}`)
  openssl(`x509 -req -in csr -CA ca.pem -CAkey ca.key -copy_extensions copy -days ${days} -out server.pem`)
  const caFile = join(folder, 'ca.pem')
  return {
    ca: readFileSync(caFile, 'utf8'),
    caFile,
    certFile: join(folder, 'server.pem'),
    keyFile: join(folder, 'server.key'),
  }
}

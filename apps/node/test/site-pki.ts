/** An organization's PKI, created with the openssl command: `root.pem`, `issuing.pem`, and server certificates. */
import { execFileSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'node:tls'

const ecKey = 'ec -pkeyopt ec_paramgen_curve:P-256'
export const caExtension = 'basicConstraints=critical,CA:true'

interface Issue {
  by?: string
  days?: number
  key?: string
  digest?: string
  extensions?: string[]
}

export class SitePki implements Disposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'holdfast-pki-'))

  constructor() {
    this.openssl(`req -x509 -newkey ${ecKey} -nodes -subj /CN=root -days 3650 -keyout root.key -out root.pem`)
    this.issue('issuing', [], { by: 'root', days: 1000, extensions: [caExtension] })
  }

  openssl(args: string): string {
    return execFileSync('openssl', args.split(' '), { cwd: this.folder, encoding: 'utf8', stdio: 'pipe' })
  }

  path(file: string): string {
    return join(this.folder, file)
  }

  text(file: string): string {
    return readFileSync(this.path(file), 'utf8')
  }

  write(file: string, content: string | Buffer): string {
    writeFileSync(this.path(file), content, { mode: 0o600 })
    return this.path(file)
  }

  /** Writes `ID.key`, and the files of `sign`. */
  issue(id: string, names: string[], { key = ecKey, extensions = [], ...options }: Issue = {}): string {
    const altNames = names.length > 0 ? [`subjectAltName=${names.map((name) => `DNS:${name}`)}`] : []
    const added = [...altNames, ...extensions].map((each) => ` -addext ${each}`).join('')
    return this.sign(
      id,
      this.openssl(`req -new -newkey ${key} -nodes -subj /CN=${id} -keyout ${id}.key${added}`),
      options,
    )
  }

  /** Writes `ID.pem`, and `ID.crt` with the issuer appended. @returns the fingerprint */
  sign(id: string, csr: string, { by = 'issuing', days = 365, digest = 'sha256' }: Issue = {}): string {
    this.write(`${id}.csr`, csr)
    const pem = this.openssl(
      `x509 -req -in ${id}.csr -CA ${by}.pem -CAkey ${by}.key -days ${days} -${digest} -copy_extensions copy`,
    )
    this.write(`${id}.pem`, pem)
    this.write(`${id}.crt`, pem + this.text(`${by}.pem`))
    return new X509Certificate(pem).fingerprint256
  }

  /** The `files` of `certificate.import`. */
  upload(id: string): { name: string; data: string }[] {
    return [`${id}.crt`, `${id}.key`].map((name) => ({ name, data: btoa(this.text(name)) }))
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true })
  }
}

/** The fingerprint of the certificate that a node serves for a name; null if a client that trusts only `ca` rejects it. */
export async function servedFingerprint(
  { port }: { port: number },
  servername: string,
  ca: string,
): Promise<string | null> {
  const socket = connect({ host: '127.0.0.1', port, servername, ca, rejectUnauthorized: false })
  try {
    await once(socket, 'secureConnect')
    return socket.authorized ? socket.getPeerCertificate().fingerprint256 : null
  } finally {
    socket.destroy()
  }
}

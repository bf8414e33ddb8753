import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { connect as tcpConnect } from 'node:net'
import { join } from 'node:path'

export const loopback = '127.0.0.1'

/**
 * Runs this program again in a network namespace of its own, and ends with it. Returns only there.
 * @returns an address of the namespace that is not of the loopback range
 */
export function enterOwnNetwork(): string {
  const address = '10.99.0.1'
  if (process.env.BENCH_OWN_NETWORK === undefined) {
    const { status } = spawnSync('unshare', ['--map-root-user', '--net', ...process.argv], {
      stdio: 'inherit',
      env: { ...process.env, BENCH_OWN_NETWORK: '1' },
    })
    process.exit(status ?? 1)
  }
  execFileSync('ip', ['link', 'set', 'lo', 'up'])
  execFileSync('ip', ['address', 'add', address, 'dev', 'lo'])
  return address
}

/** Whether something accepts connections on the port. */
export function accepts(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = tcpConnect({ host: loopback, port })
    socket.once('connect', () => resolve(true))
    socket.once('error', () => resolve(false))
    socket.once('connect', () => socket.destroy())
  })
}

export interface Certificate {
  keyFile: string
  certificateFile: string
  /** Key and certificate in one file, as ejabberd wants them. */
  bothFile: string
}

/**
 * One self-signed P-256 certificate: every system of a run gets the same kind of key.
 * @param addresses IP addresses besides localhost that it names
 */
export function makeCertificate(directory: string, addresses: readonly string[] = []): Certificate {
  const keyFile = join(directory, 'key.pem')
  const certificateFile = join(directory, 'certificate.pem')
  const bothFile = join(directory, 'both.pem')
  const curve = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256']
  const subject = [
    '-subj',
    '/CN=localhost',
    '-addext',
    `subjectAltName=${['DNS:localhost', 'DNS:conference.localhost', ...addresses.map((each) => `IP:${each}`)]}`,
  ]
  const files = ['-keyout', keyFile, '-out', certificateFile]
  execFileSync('openssl', ['req', '-x509', '-nodes', '-days', '2', ...curve, ...subject, ...files], {
    stdio: 'ignore',
  })
  writeFileSync(bothFile, readFileSync(keyFile, 'utf8') + readFileSync(certificateFile, 'utf8'))
  return { keyFile, certificateFile, bothFile }
}

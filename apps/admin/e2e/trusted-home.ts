import { execFileSync } from 'node:child_process'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { TestNode } from './node.ts'

/** Installs the node's CA in a home folder, for the option `trustedHome` of `contexts.launch`. */
export async function trust(home: string, node: TestNode): Promise<void> {
  const folder = join(home, '.pki/nssdb')
  await mkdir(folder, { recursive: true })
  const certutil = (...args: string[]) => execFileSync('certutil', ['-d', `sql:${folder}`, ...args])
  certutil('-N', '--empty-password')
  certutil('-A', '-n', 'facility', '-t', 'C,,', '-i', join(node.dataDir, 'secrets/ca.pem'))
}

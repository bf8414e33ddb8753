import { chmodSync, lstatSync, readdirSync } from 'node:fs'
import { join } from 'node:path'

const othersMask = 0o077
const ownerMask = 0o700

/**
 * Removes other users' access to the secrets of a data folder, and then to the folder. Kubernetes' `fsGroup` and a copy to another
 * volume widen the modes, and a container has no `chmod`. Reading the files reports what this user cannot change.
 * @returns the secret files that were accessible
 */
export function narrowSecrets(dataDir: string): string[] {
  const exposed = ['secrets', 'setup-code'].flatMap((name) => narrowTree(join(dataDir, name)))
  if (exposed.length > 0) narrow(dataDir)
  return exposed
}

function narrowTree(path: string): string[] {
  const narrowed = narrow(path)
  if (narrowed === 'folder') return readdirSync(path).flatMap((name) => narrowTree(join(path, name)))
  return narrowed === 'changed-file' ? [path] : []
}

function narrow(path: string): 'folder' | 'changed-file' | 'unchanged' {
  try {
    const found = lstatSync(path)
    if (found.uid !== process.getuid?.() || found.isSymbolicLink()) return 'unchanged'
    const isExposed = (found.mode & othersMask) !== 0
    if (isExposed) chmodSync(path, found.mode & ownerMask)
    return found.isDirectory() ? 'folder' : isExposed ? 'changed-file' : 'unchanged'
  } catch {
    return 'unchanged'
  }
}

/** Tells the programs on a node's machine where to reach it. They cannot know its flags or its environment. */
import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { isWildcard } from './addresses.ts'
import { atomicWriteFile } from './files.ts'

export const hostFile = 'holdfast.host'

export function recordHost(dataDir: string, host: string): Promise<void> {
  const file = join(dataDir, hostFile)
  return isWildcard(host) ? rm(file, { force: true }) : atomicWriteFile(file, host)
}

/** By number, because not every machine can resolve "localhost". */
export const listeningHost = (dataDir: string): Promise<string> =>
  readFile(join(dataDir, hostFile), 'utf8').catch(() => '127.0.0.1')

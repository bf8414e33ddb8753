/** Sends a bundle to one node, which gives it to the others. */
import { basename } from 'node:path'
import type { Api } from '@holdfast/api/client/api'
import { passes } from '@holdfast/api/client/errors'
import { openBundle } from '../../machine/bundle/bundle-file.ts'
import { CommandError } from '../errors.ts'
import type { Remote } from '../remote.ts'
import { TransferLine } from '../transfer-line.ts'
import { uploadFile } from '../upload-file.ts'

/** Nodes that are tried. */
const attempts = 4

/**
 * If the node stays unreachable, the upload restarts at the next one, and a line says so.
 * @param use what follows the upload at the same node
 */
export async function uploadBundle<T>(
  remote: Pick<Remote, 'api' | 'at' | 'access'>,
  { purpose, path }: { purpose: 'updates' | 'siteUpdates'; path: string },
  use: (api: Api) => Promise<T>,
): Promise<T> {
  await using handle = await openBundle(path)
  const { size } = await handle.stat()
  if (size === 0) throw new CommandError(`${path} is empty.`)
  using line = new TransferLine(basename(path))
  for (let left = attempts; ; left -= 1) {
    const node = await nodeToUse(remote)
    line.begunAt(node)
    try {
      await uploadFile(remote, { purpose, path, size, node, line })
      return await use(remote.at(node))
    } catch (error) {
      if (!passes(error) || left === 1) throw error
    }
  }
}

/** A node that answers. In a cluster it is its own address, because a shared one could lead each request to another member. */
async function nodeToUse({ api, access }: Pick<Remote, 'api' | 'access'>): Promise<string> {
  const { members } = await api.cluster.status.query()
  return (members.length > 1 && members.find(({ self }) => self)?.url) || access.urls.best
}

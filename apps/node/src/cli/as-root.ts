/** Commands on the node's own machine that need no login: write access to the data folder is proof enough. */
import { Option } from 'commander'
import { configSchema } from '../config/config.ts'
import { CommandError } from './errors.ts'

export const portOption = (description: string) =>
  new Option('--port <port>', description).default(String(configSchema.shape.port.parse(undefined)))

/** Whether a node has the folder in use. @throws OpenError when that cannot be found out */
export async function isRunning(dataDir: string): Promise<boolean> {
  const { acquireLock, LockedError } = await import('@holdfast/db')
  try {
    acquireLock(dataDir).release()
    return false
  } catch (error) {
    if (error instanceof LockedError) return true
    throw error
  }
}

/**
 * Calls a procedure that asks for a proof of root.
 * @throws TrustFileError when this user may not write into the folder; CommandError when the node refuses, or does not answer
 */
export async function callAsRoot<Answer>(
  { dataDir, port }: { dataDir: string; port: string },
  procedure: string,
  input: object,
  patienceMs?: number,
): Promise<Answer> {
  const { LocalNode, LocalNodeError } = await import('../machine/local-node.ts')
  const { appliancePaths } = await import('../machine/paths.ts')
  const { giveProof } = await import('../trust/local-proof.ts')
  const node = new LocalNode({ ...appliancePaths(), node: dataDir }, Number(port))
  const proof = await giveProof(dataDir)
  try {
    return (await node.mutate(procedure, { ...input, proof }, patienceMs)) as Answer
  } catch (error) {
    if (error instanceof LocalNodeError) throw new CommandError(error.message, { cause: error })
    const { message } = error as Error
    throw new CommandError(
      `The node in ${dataDir} is not responding on port ${port} (${message}). Specify its port with --port.`,
      { cause: error },
    )
  }
}

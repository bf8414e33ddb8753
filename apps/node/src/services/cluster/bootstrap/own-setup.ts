import { type Config, hostAndPort } from '../../../config/config.ts'
import { type ContainerSetup, readContainerSetup } from '../../../machine/setup/container-setup.ts'
import { SetupFileError } from '../../../machine/setup/setup-file.ts'

type Settings = Pick<Config, 'setupFile' | 'clusterAddress' | 'clusterNodes'>

/** Reads the set-up file, and checks that it can form the configured cluster. @throws SetupFileError */
export async function readOwnSetup({
  setupFile,
  clusterAddress,
  clusterNodes,
}: Settings): Promise<ContainerSetup | null> {
  const setup = await readContainerSetup(setupFile)
  if (setup === null) return null
  if (clusterAddress !== null && clusterNodes.length === 0)
    throw new SetupFileError(
      'With clusterAddress, a set-up file requires clusterNodes. Otherwise every node would create its own facility.',
    )
  if (clusterNodes.length > 1 && setup.joinKey === undefined)
    throw new SetupFileError(
      `The set-up in ${setupFile} has no joinKey, which nodes need to join each other. Add the output of openssl rand -hex 32.`,
    )
  return setup
}

/** `clusterNodes` with their ports, and which of them is this node. */
export function listedNodes(
  { clusterAddress, clusterNodes }: Settings,
  httpsPort: number,
): { host: string; port: number; isSelf: boolean }[] {
  return clusterNodes.map(hostAndPort).map(({ host, port }) => ({
    host,
    port: port ?? httpsPort,
    isSelf: host === clusterAddress && (port ?? httpsPort) === httpsPort,
  }))
}

import { clientPath, nodeOrigin, trpcPath } from '@holdfast/api/client/urls'

/** The origin of a `--url`. A path is ignored with a warning, unless it is one of the node's own endpoints. */
export function loginOrigin(address: string, warn: (line: string) => void): string {
  const origin = nodeOrigin(address)
  const path = new URL(address).pathname.replace(/\/+$/, '')
  if (!['', clientPath, trpcPath].includes(path))
    warn(
      `The path ${path} in --url is ignored: Holdfast must be served at the root of a host. Using ${origin}.`,
    )
  return origin
}

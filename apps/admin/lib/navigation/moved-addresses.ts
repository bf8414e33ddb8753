/** The addresses that releases have had and that now lead elsewhere. Bookmarks and mails hold them, so no entry is ever removed. */
import { paths } from '../paths.ts'

/** A key is a path, or a path with its `tab`. */
export const movedAddresses: ReadonlyMap<string, string> = new Map([
  ['/cluster', paths.nodes()],
  ['/topology', paths.nodes()],
  ['/directory', paths.settings('directory')],
  ['/single-sign-on', paths.settings('single-sign-on')],
  ['/import', paths.settings('import')],
  ['/stored-files', paths.storedFiles()],
  ['/settings?tab=account', paths.account()],
  ['/settings?tab=backups', paths.backups()],
  ['/settings?tab=clock', paths.ownNode('time')],
  ['/settings?tab=node', paths.ownNode('discovery')],
  ['/settings?tab=tokens', paths.equipment()],
  ['/settings?tab=updates', paths.updates()],
])

/** The paths that have no page of their own any more. */
export const movedPages = [...movedAddresses.keys()].filter((address) => !address.includes('?'))

/** The current address of a moved page, with its other parameters and its fragment; null if the page has not moved. */
export function currentAddressOf(path: string, search: string, hash: string): string | null {
  const query = new URLSearchParams(search)
  const movedTab = movedAddresses.get(`${path}?tab=${query.get('tab')}`)
  const target = movedTab ?? movedAddresses.get(path)
  if (target === undefined) return null
  if (movedTab !== undefined) query.delete('tab')
  const [targetPath, targetSearch] = target.split('?')
  const own = new URLSearchParams(targetSearch)
  const merged = new URLSearchParams([...own, ...[...query].filter(([name]) => !own.has(name))]).toString()
  return `${targetPath}${merged && `?${merged}`}${hash}`
}

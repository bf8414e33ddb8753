import type { DrawingView } from '@holdfast/api/contract/topology'
import type { Directory } from './directory.ts'

/** How the drawing of the nodes looks, as memory has it. */
export function drawingOf({ settings }: Pick<Directory, 'settings'>): DrawingView {
  const { width, height } = settings.get('topologyPicture') ?? {}
  return {
    ...settings.get('topology'),
    version: settings.version('topology'),
    picture: width && height ? { version: settings.version('topologyPicture'), width, height } : null,
  }
}

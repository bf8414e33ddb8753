import type { DrawingView, TopologyPicture } from '@holdfast/api/contract/topology'
import type { Directory } from './directory.ts'

export const drawingSetting = 'topology'
export const pictureSetting = 'topologyPicture'

/** How the drawing of the nodes looks, as memory has it. */
export function drawingOf({ settings }: Pick<Directory, 'settings'>): DrawingView {
  const drawing = settings.get(drawingSetting)
  const picture = settings.get(pictureSetting)
  const { width, height } = (picture?.value as TopologyPicture | null | undefined) ?? {}
  return {
    places: {},
    networks: {},
    ...(drawing?.value as Partial<DrawingView>),
    version: drawing?.version ?? 0,
    picture: width && height ? { version: picture?.version ?? 0, width, height } : null,
  }
}

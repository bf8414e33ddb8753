import { t } from '@lingui/core/macro'

/** The messages of Turbopack, webpack and the browsers' own import(). */
const signs =
  /failed to load chunk|loading (css )?chunk|dynamically imported module|importing a module script failed/i

/** Whether lazy code failed to load. The error is the same after an update and while the page's node is down. */
export function isChunkError(error: unknown): boolean {
  return error instanceof Error && (error.name === 'ChunkLoadError' || signs.test(error.message))
}

/** True for either cause. `ChunkAdvice` tells them apart. */
export const chunkErrorText = {
  title: t`Part of this page could not be loaded`,
  text: t`Keep this tab open: reloading it while its node is down can stop its alarms.`,
} as const

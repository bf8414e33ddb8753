import { t } from '@lingui/core/macro'

/** What a browser says when a part of the program is not there any more: turbopack, webpack, and the browsers' own import(). */
const signs =
  /failed to load chunk|loading (css )?chunk|dynamically imported module|importing a module script failed/i

/** Whether the page is older than the node: parts of it that were not loaded yet went with an update. */
export function isStaleBuild(error: unknown): boolean {
  return error instanceof Error && (error.name === 'ChunkLoadError' || signs.test(error.message))
}

export const staleBuildText = {
  title: t`This page is out of date`,
  text: t`The node was updated while this page was open, and part of the page is no longer available. Reload the page. Everything you sent has been saved.`,
} as const

/**
 * A Turbopack loader that removes the tooltip from PatternFly's Alert and Progress. They show it only on a truncated title
 * (`truncateTitle`, `isTitleTruncated`), which the UI does not use, and its import adds Popper to every page.
 */

export const titleTooltipFiles =
  /@patternfly\/react-core\/dist\/esm\/components\/(Alert\/Alert|Progress\/ProgressContainer)\.js$/

const tooltipImport = "import { Tooltip } from '../Tooltip';"

/** @throws Error when the import is no longer in PatternFly's code */
export default function loader(this: { resourcePath: string }, source: string): string {
  if (!source.includes(tooltipImport)) throw new Error(`${this.resourcePath} does not import Tooltip.`)
  return source.replace(tooltipImport, 'const Tooltip = ({ children }) => children ?? null;')
}

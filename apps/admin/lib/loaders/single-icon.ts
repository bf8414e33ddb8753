/** A Turbopack loader that makes PatternFly's icons smaller. */
import svgPath from 'svgpath'

export const iconFiles = /@patternfly\/react-icons\/dist\/esm\/icons\/[\w-]+-icon\.js$/

/** On a grid of at least this height, rounding moves a point by at most 1/20 px of a 48 px icon. */
const fineGridUnits = 512

export default function loader(source: string): string {
  // Each icon ships and renders a second, hidden drawing for an icon set that the UI does not use.
  const single = source.replace(/^ {2}rhUiIcon: .*\n/m, '')
  if (!(Number(/"height":(\d+)/.exec(single)?.[1]) >= fineGridUnits)) return single
  return single.replace(/(?<="svgPathData":")[^"]+/, (path) => svgPath(path).abs().round(0).rel().toString())
}

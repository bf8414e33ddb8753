/** A Turbopack loader. Each PatternFly icon ships and renders a second, hidden drawing for an icon set that the UI does not use. */

export const iconFiles = /@patternfly\/react-icons\/dist\/esm\/icons\/[\w-]+-icon\.js$/

export default function loader(source: string): string {
  return source.replace(/^ {2}rhUiIcon: .*\n/m, '')
}

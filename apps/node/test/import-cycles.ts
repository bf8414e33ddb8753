import type { Import } from './source-files.ts'

/** The cycles between groups of files, such as services or features. */
export function groupCycles(
  imports: readonly { from: string; to: string }[],
  groupOf: (path: string) => string,
): string[] {
  const groups = [...Map.groupBy(imports, ({ from }) => groupOf(from))].map(([group, own]) => ({
    path: group,
    imports: own.map(({ to }) => ({ path: groupOf(to) })).filter(({ path }) => path !== group),
  }))
  return importCycles(groups)
}

/** One line for each import that closes a cycle in a depth-first search. */
export function importCycles(
  all: readonly { path: string; imports: readonly Pick<Import, 'path'>[] }[],
): string[] {
  const importsOf = new Map(all.map(({ path, imports }) => [path, imports]))
  const done = new Set<string>()
  const visit = (path: string, trail: readonly string[]): string[] => {
    if (trail.includes(path)) return [[...trail.slice(trail.indexOf(path)), path].join(' -> ')]
    if (done.has(path)) return []
    done.add(path)
    // The UI may leave out the extension.
    const targets = (importsOf.get(path) ?? []).flatMap((each) =>
      each.path === null ? [] : [each.path, `${each.path}.ts`, `${each.path}.tsx`],
    )
    return [...new Set(targets)]
      .filter((next) => importsOf.has(next))
      .flatMap((next) => visit(next, [...trail, path]))
  }
  return all.flatMap(({ path }) => visit(path, []))
}

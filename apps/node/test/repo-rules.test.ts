import { readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { memberRoles } from '@holdfast/api/contract/names'
import { roles } from '@holdfast/api/contract/policy'
import { describe, expect, it } from 'vitest'
import { groupCycles, importCycles } from './import-cycles.ts'
import { type Import, readImports, repoRoot, type SourceFile, sourceFiles } from './source-files.ts'

/** Longer files hide more than one subject. */
const maxFileLines = 500
/** Tables and public facades have 1 subject, and grow by a row or method with each feature. */
const unlimitedFiles = [
  'apps/node/src/platform/alert-codes.ts',
  'packages/api/src/client/client.ts',
  'packages/api/src/contract/policy.ts',
  'packages/api/src/sdk/holdfast.ts',
]

const files = sourceFiles()
const byPath = new Map(files.map((file) => [file.path, file]))

/** Every import that breaks a rule, one line each, so that a failure names all of them. */
function breaches(folder: string, allowed: (each: Import, file: SourceFile) => boolean): string[] {
  return files
    .filter((file) => file.path.startsWith(`${folder}/`))
    .flatMap((file) =>
      file.imports
        .filter((each) => !allowed(each, file))
        .map((each) => `${file.path} imports ${each.specifier}`),
    )
}

const isInternal = (specifier: string, ...names: string[]) =>
  names.some((name) => specifier === `@holdfast/${name}` || specifier.startsWith(`@holdfast/${name}/`))

/** Imports inside one workspace are relative, imports of another one go by its name. */
function staysWithin(workspace: string, each: Import, ...internal: string[]): boolean {
  if (each.path !== null) return each.path.startsWith(`${workspace}/`)
  return !each.specifier.startsWith('@holdfast/') || isInternal(each.specifier, ...internal)
}

const nodeSource = 'apps/node/src/'
/** The folders of the node, top to bottom; ARCHITECTURE.md says what is in each. */
const layers = [
  ['main.ts'],
  ['cli'],
  ['demo'],
  ['roles'],
  ['gateway', 'http'],
  ['services'],
  ['cluster'],
  ['data'],
  ['peer'],
  ['machine'],
  ['edge'],
  ['log'],
  ['reader'],
  ['upgrade'],
  ['state'],
  ['trust'],
  ['config'],
  ['platform'],
]

/** Tests and their helpers may reach anywhere. */
const isForTests = (path: string) => /\.test\.ts$|-fixture\.ts$/.test(path)
const nodeFiles = files.filter(({ path }) => path.startsWith(nodeSource) && !isForTests(path))
const partOf = (path: string) => path.slice(nodeSource.length).split('/')[0] ?? ''
const layerOf = (path: string) => {
  const layer = layers.findIndex((parts) => parts.includes(partOf(path)))
  if (layer === -1) throw new Error(`${path} is in no layer: add its folder to the list`)
  return layer
}
const inServices = (path: string) => partOf(path) === 'services'
const domainOf = (path: string) => path.slice(nodeSource.length).split('/')[1] ?? ''
/** These domains are 1 service each; in the others, each subfolder is a service. */
const singleServices = ['audit', 'files']
const serviceOf = (path: string) =>
  singleServices.includes(domainOf(path))
    ? domainOf(path)
    : path.slice(nodeSource.length).split('/').slice(1, 3).join('/')
/** Types count too: a file that only names another one's types still cannot be understood without it. */
const importedNodeFiles = (file: SourceFile) =>
  file.imports.flatMap(({ path }) => (path?.startsWith(nodeSource) ? [path] : []))

describe('who may import whom', () => {
  it('the admin UI imports the API only, and of its router only the types', () => {
    const found = breaches('apps/admin', (each, file) => {
      // Specs start real nodes as the node's tests do, and check names and types against the API.
      const isSpec = file.path.includes('/e2e/')
      if (isSpec && each.path?.startsWith('apps/node/test/')) return true
      if (!staysWithin('apps/admin', each, 'api')) return false
      if (isSpec) return true
      return each.typeOnly || !isInternal(each.specifier, 'api/router')
    })
    expect(found).toEqual([])
  })

  it('the API and the database import nothing internal', () => {
    expect(breaches('packages/api', (each) => staysWithin('packages/api', each))).toEqual([])
    expect(breaches('packages/db', (each) => staysWithin('packages/db', each))).toEqual([])
  })

  it('the node imports the API and the database', () => {
    expect(breaches('apps/node', (each) => staysWithin('apps/node', each, 'api', 'db'))).toEqual([])
  })

  it('inside the node, imports go only downwards', () => {
    const found = nodeFiles.flatMap((file) =>
      importedNodeFiles(file)
        .filter((path) => partOf(path) !== partOf(file.path) && layerOf(path) <= layerOf(file.path))
        // Services may import each other; the next test says how.
        .filter((path) => !(inServices(path) && inServices(file.path)))
        .map((path) => `${file.path} imports ${path}`),
    )
    expect(found).toEqual([])
  })

  it('no files import each other in a cycle, not even by type or lazily', () => {
    expect(importCycles(files)).toEqual([])
  })

  it('every service is a folder in one of at most 10 domains, and ARCHITECTURE.md lists it', () => {
    const paths = nodeFiles.map(({ path }) => path).filter(inServices)
    expect(new Set(paths.map(domainOf)).size).toBeLessThanOrEqual(10)
    const rows = readFileSync(join(repoRoot, 'ARCHITECTURE.md'), 'utf8').split('\n')
    const unlisted = [...new Set(paths.map(serviceOf))].filter((service) => {
      const [domain, name = domain] = service.split('/')
      return !rows.some((row) => row.startsWith(`| \`${domain}\` |`) && row.includes(`\`${name}\``))
    })
    expect(unlisted).toEqual([])
  })

  it('services import each other in no ring', () => {
    const imports = nodeFiles
      .filter(({ path }) => inServices(path))
      .flatMap((file) =>
        importedNodeFiles(file)
          .filter(inServices)
          .map((to) => ({ from: file.path, to })),
      )
    expect(groupCycles(imports, serviceOf)).toEqual([])
  })

  it('the state machine knows no clock, random, network or service: it is the same on every node', () => {
    const allowed = ['better-sqlite3', 'node:crypto', 'zod', '@holdfast/db', '@holdfast/api/']
    const outside =
      /\b(Date\.now|new Date\(\)|Math\.random|performance\.|random(Bytes|UUID|Int)|set(Timeout|Interval)|process\.|fetch\()/
    const state = nodeFiles.filter(({ path }) => partOf(path) === 'state')
    const found = state.flatMap(({ path, text, imports }) => [
      ...imports
        .filter((each) => each.path === null && !allowed.some((name) => each.specifier.startsWith(name)))
        .map((each) => `${path} imports ${each.specifier}`),
      ...(outside.test(text) ? [`${path} calls ${outside.exec(text)?.[1]}`] : []),
    ])
    expect(state.length).toBeGreaterThan(10)
    expect(found).toEqual([])
  })

  it('what a browser loads of the API reaches no module of Node', () => {
    const entries = files
      .filter((file) => file.path.startsWith('apps/admin/') && !file.path.includes('/e2e/'))
      .flatMap((file) => file.imports.filter((each) => !each.typeOnly))
      .flatMap((each) => apiFile(each.specifier) ?? [])
    const reached = closure(['packages/api/src/client/client.ts', ...entries])
    const found = reached.flatMap((file) =>
      file.imports
        .filter((each) => !each.typeOnly && !each.lazy && each.specifier.startsWith('node:'))
        .map((each) => `${file.path} imports ${each.specifier}`),
    )
    expect(found).toEqual([])
  })
})

describe('the layers of the UI', () => {
  /** Top to bottom; apps/admin/DESIGN.md describes them. */
  const uiLayers = ['app', 'shell', 'features', 'live', 'session', 'components', 'lib']
  const uiLayerOf = (path: string) => uiLayers.findIndex((name) => path.startsWith(`apps/admin/${name}/`))
  const inFeatures = (path: string) => path.startsWith('apps/admin/features/')
  const featureOf = (path: string) => path.split('/').slice(3, 5).join('/')
  const imports = files
    .filter(({ path }) => uiLayerOf(path) !== -1 && !isForTests(path))
    .flatMap((file) =>
      file.imports.flatMap(({ path: to }) => (to && uiLayerOf(to) !== -1 ? [{ from: file.path, to }] : [])),
    )

  it('imports go only downwards', () => {
    expect(new Set(imports.map(({ from }) => uiLayerOf(from))).size).toBe(uiLayers.length)
    expect(imports.filter(({ from, to }) => uiLayerOf(to) < uiLayerOf(from))).toEqual([])
  })

  it("every feature is a folder in one of the node's domains", () => {
    const domains = new Set(
      nodeFiles
        .map(({ path }) => path)
        .filter(inServices)
        .map(domainOf),
    )
    const misplaced = files.filter(({ path }) => {
      const [domain = '', , file] = path.split('/').slice(3)
      return inFeatures(path) && (!domains.has(domain) || file === undefined)
    })
    expect(misplaced.map(({ path }) => path)).toEqual([])
  })

  it('a domain imports only from those after it, in the order that the design documents state', () => {
    const order = [
      'audit',
      'cluster',
      'operations',
      'network',
      'alarms',
      'messaging',
      'files',
      'devices',
      'identity',
    ]
    const rankOf = (path: string) => order.indexOf(path.split('/')[3] ?? '')
    const fromFeatures = imports.filter(({ from }) => inFeatures(from))
    expect(fromFeatures.filter(({ from }) => rankOf(from) === -1)).toEqual([])
    expect(fromFeatures.filter(({ from, to }) => inFeatures(to) && rankOf(to) < rankOf(from))).toEqual([])
    for (const path of ['ARCHITECTURE.md', 'apps/admin/DESIGN.md'])
      expect(readFileSync(join(repoRoot, path), 'utf8')).toContain(
        order.map((name) => `\`${name}\``).join(', '),
      )
  })

  it('no file keeps its own set of listeners: shared state is in a zustand store', () => {
    const listenerSet =
      /\bSet<(\(.*\) =>|\w*(Listener|Handler|Callback)\b)|(listeners|subscribers)\b[^\n]*= (new (Set|Map)\b|\[\])/i
    const found = files.filter(
      ({ path, text }) => uiLayerOf(path) !== -1 && !isForTests(path) && listenerSet.test(text),
    )
    expect(found.map(({ path }) => path)).toEqual([])
  })

  it('no features import each other in a cycle, not even by type or lazily', () => {
    const between = imports.filter(({ from, to }) => inFeatures(from) && inFeatures(to))
    expect(groupCycles(between, featureOf)).toEqual([])
  })
})

/** The file behind a name like @holdfast/api/contract/limits, by the package's exports. */
function apiFile(specifier: string): string | null {
  const manifest: { exports: Record<string, string> } = JSON.parse(
    readFileSync(join(repoRoot, 'packages/api/package.json'), 'utf8'),
  )
  if (!isInternal(specifier, 'api')) return null
  const name = `.${specifier.slice('@holdfast/api'.length)}`
  const exact = manifest.exports[name]
  if (exact) return join('packages/api', exact)
  const pattern = Object.entries(manifest.exports).find(
    ([key]) => key.endsWith('*') && name.startsWith(key.slice(0, -1)),
  )
  if (!pattern) return null
  return join('packages/api', pattern[1].replace('*', name.slice(pattern[0].length - 1)))
}

function closure(entries: string[]): SourceFile[] {
  const reached = new Set<SourceFile>()
  const queue = [...entries]
  for (let path = queue.pop(); path !== undefined; path = queue.pop()) {
    const file = byPath.get(path)
    if (!file || reached.has(file)) continue
    reached.add(file)
    for (const each of file.imports) if (each.path && !each.typeOnly && !each.lazy) queue.push(each.path)
  }
  return [...reached]
}

describe('how files look', () => {
  it(`no file has more than ${maxFileLines} lines, except tables and public facades`, () => {
    expect(unlimitedFiles.filter((path) => !byPath.has(path))).toEqual([])
    const long = files
      .filter((file) => !unlimitedFiles.includes(file.path))
      .map((file) => ({ path: file.path, lines: file.text.split('\n').length - 1 }))
      .filter((file) => file.lines > maxFileLines)
    expect(long).toEqual([])
  })

  it('no file only passes on what others export, except the entry of a package', () => {
    const isEntry = (path: string) =>
      dirname(dirname(path)).startsWith('packages/') && basename(path) === 'index.ts'
    const reExport = /^export\s+(?:type\s+)?(?:\*|\{[^}]*\})[^;]*?from\s+'[^']+'$/gm
    const barrels = files
      .filter((file) => !isEntry(file.path) && file.path.endsWith('.ts'))
      .filter((file) => {
        const code = file.text.replace(/\/\*[\s\S]*?\*\/|\/\/.*$/gm, '').trim()
        return code !== '' && code.replace(reExport, '').trim() === ''
      })
      .map((file) => file.path)
    expect(barrels).toEqual([])
  })

  it('zod is imported as a namespace, of which the bundle keeps what is used; its own `z` brings all languages', () => {
    const whole = files.filter((file) => /^import [^*]*\bz\b[^*]* from 'zod'/m.test(file.text))
    expect(whole.map((file) => file.path)).toEqual([])
  })

  it('commands print through cli/output.ts, which escapes what others wrote', () => {
    const direct = /process\.std(out|err)\.write\(|console\.log\(/
    const found = nodeFiles.filter(
      ({ path, text }) =>
        partOf(path) === 'cli' && !/\/(output|reference-doc)\.ts$/.test(path) && direct.test(text),
    )
    expect(found.map(({ path }) => path)).toEqual([])
  })

  it('only the contract parses typed durations, times and time zones', () => {
    const parser =
      /\(\[[smhdwy]{2,}\]\)|\bm: 60_000, h:|\\d[?)]*:\\d|\[01\]\\d\||resolvedOptions\(\)|supportedValuesOf/
    const parsers = /\/contract\/(duration|date-text|time-zone|time-schemas)\.ts$/
    // Wire formats and stored text have their own syntax, and the SDK's size limit excludes the parser of time zones.
    const exempt = /\/intake\/syslog-|\/contract\/forwarding\.ts$|\/src\/sdk\/|\/(test|e2e)\//
    const found = files.filter(
      ({ path, text }) =>
        /^(apps|packages)\//.test(path) &&
        !isForTests(path) &&
        !parsers.test(path) &&
        !exempt.test(path) &&
        parser.test(text),
    )
    expect(found.map(({ path }) => path)).toEqual([])
  })

  it('names are kebab-case', () => {
    const name = /^[a-z0-9]+(-[a-z0-9]+)*(\.[a-z0-9-]+)*$/
    expect(files.map((file) => file.path).filter((path) => !name.test(basename(path)))).toEqual([])
  })

  it('code that Node runs names the files it imports in full', () => {
    const found = files
      .filter((file) => !file.path.startsWith('apps/admin/'))
      .flatMap((file) =>
        file.imports
          .filter((each) => each.path !== null && !/\.(ts|mjs|json)$/.test(each.path))
          .map((each) => `${file.path} imports ${each.specifier}`),
      )
    expect(found).toEqual([])
  })

  it('no test gives up waiting after a second, as `vi` does by itself', () => {
    const hasty = /\bvi\.wait(For|Until)\((?!.*\btimeout:)/
    expect(files.filter((file) => hasty.test(file.text)).map((file) => file.path)).toEqual([])
  })

  it('no file is measured after asking whether it is there: it may be gone by then', () => {
    const twice = /\bexistsSync\((\w+)\).*\bstatSync\(\1\)/
    expect(files.filter((file) => twice.test(file.text)).map((file) => file.path)).toEqual([])
  })

  it('only `polling` repeats a query, because the node keeps the others current', () => {
    const polls = files.filter(
      ({ path, text }) => path.startsWith('apps/admin/') && text.includes('refetchInterval'),
    )
    expect(polls.map((file) => file.path)).toEqual(['apps/admin/lib/connection/polling.ts'])
  })

  it('pages ask contract/permissions/ or the policy table instead of comparing roles', () => {
    const name = `'(?:${[...roles, ...memberRoles].join('|')})'`
    const comparison = new RegExp(
      `role\\)? [!=]== ${name}|${name} [!=]== [\\w.?]*role\\b|${name}\\]\\.includes\\([\\w.?]*role\\)|switch \\([\\w.?]*role\\)`,
      'i',
    )
    // This file only labels and sorts the members of a channel.
    const labels = 'apps/admin/features/messaging/channels/member-roles.ts'
    const found = files
      .filter(({ path }) => path.startsWith('apps/admin/') && !/\/e2e\/|\.test\.tsx?$/.test(path))
      .filter(({ text }) => comparison.test(text))
    expect(found.map(({ path }) => path)).toEqual([labels])
  })

  it('no comment switches the type checker off', () => {
    const mark = new RegExp(`@ts-(${['ignore', 'nocheck'].join('|')})`)
    expect(files.filter((file) => mark.test(file.text)).map((file) => file.path)).toEqual([])
  })
})

it('takes the options of outgoing TLS connections from trust/tls-client.ts', () => {
  /** These connect only to the facility's own nodes or etcd, and pin their CA. */
  const internal = [
    'cli/node/doctor-checks.ts',
    'cli/session/site-ca.ts',
    'edge/link/',
    'log/',
    'peer/',
    'platform/try-port.ts',
    'services/cluster/copies/ask-copy.ts',
    'trust/own-node.ts',
  ]
  const connects =
    /^import (?!type )[^']*\b(connect|request|get|Agent)\b[^']*'node:(tls|https|http2)'|^import (\* as )?\w+ from 'node:(tls|https|http2)'|new (WebSocket|SmtpConnection)\(/m
  const ownOptions = /\b(getCACertificates|allowPartialTrustChain|rejectUnauthorized)\b/
  const found = nodeFiles
    .filter(
      ({ path }) => ![...internal, 'trust/tls-client.ts'].some((each) => path.startsWith(nodeSource + each)),
    )
    .filter(
      ({ text }) => ownOptions.test(text) || (connects.test(text) && !text.includes('tlsClientOptions(')),
    )
  expect(found.map(({ path }) => path)).toEqual([])
})

it('keeps the use of browser storage in the module that a sign-out wipes', () => {
  const storage =
    /\b(localStorage|sessionStorage|indexedDB|cookieStore|document\.cookie|navigator\.storage\w*|caches\.open)\b|client\/browser-store/
  const found = files.filter(
    ({ path, text }) =>
      /^apps\/admin\/(?!e2e\/|lib\/storage\/)/.test(path) && !isForTests(path) && storage.test(text),
  )
  // It caches only the files of the build.
  expect(found.map(({ path }) => path)).toEqual(['apps/admin/service-worker/worker.ts'])
})

it('lets browsers cache only the files that are the same for everyone', () => {
  const found = nodeFiles.filter(({ text }) => /cache-control['"](?![,:] 'no-store')/i.test(text))
  expect(found.map(({ path }) => basename(path))).toEqual(['sdk-files.ts', 'static-ui.ts'])
})

it('keeps version literals in the feature table and in upgrade/', () => {
  // 0.0.0 is a placeholder; tus and OpenAPI have versions of their own.
  const literal = /(?<!\b(tus|openapi).*)['"](?!0\.0\.0)\d+\.\d+\.\d+(-[\w.]+)?['"]/i
  const product = files.filter(
    ({ path }) => /^(apps\/node|packages\/\w+)\/src\//.test(path) && !isForTests(path),
  )
  expect(
    product
      .filter(({ text }) => literal.test(text))
      .map(({ path }) => path)
      .filter((path) => !path.includes('/src/upgrade/')),
  ).toEqual(['packages/api/src/contract/features.ts'])
})

describe('the reader of imports', () => {
  it('prints a cycle that closes through a type and a lazy import', () => {
    const texts = {
      'a.ts': "import './b.ts'",
      'b.ts': "import type { C } from './c.ts'",
      'c.ts': "import('./b.ts')",
    }
    const all = Object.entries(texts).map(([path, text]) => ({ path, imports: readImports(path, text) }))
    expect(importCycles(all)).toEqual(['b.ts -> c.ts -> b.ts'])
  })

  it('prints a cycle between folders whose files form none', () => {
    const imports = [
      { from: 'a/1.ts', to: 'a/2.ts' },
      { from: 'a/1.ts', to: 'b/1.ts' },
      { from: 'b/2.ts', to: 'a/2.ts' },
    ]
    expect(groupCycles(imports, dirname)).toEqual(['a -> b -> a'])
  })

  it('finds every form', () => {
    const text = [
      "import a from 'a'",
      "import { b,\n  c } from './b.ts'",
      "import type { D } from '../d.ts'",
      "import 'e'",
      "export * from './f.ts'",
      "const g = await import('./g.ts')",
    ].join('\n')
    expect(readImports('apps/x/y.ts', text)).toEqual([
      { specifier: 'a', path: null, typeOnly: false, lazy: false },
      { specifier: './b.ts', path: 'apps/x/b.ts', typeOnly: false, lazy: false },
      { specifier: '../d.ts', path: 'apps/d.ts', typeOnly: true, lazy: false },
      { specifier: 'e', path: null, typeOnly: false, lazy: false },
      { specifier: './f.ts', path: 'apps/x/f.ts', typeOnly: false, lazy: false },
      { specifier: './g.ts', path: 'apps/x/g.ts', typeOnly: false, lazy: true },
    ])
  })
})

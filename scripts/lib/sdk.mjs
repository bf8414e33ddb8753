// Makes what each node serves at /sdk: the package @holdfast/client, the same for browsers in one file, the client in Python,
// their documentation, and the description of the API.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, posix } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { build } from 'esbuild'
import { pack } from 'tar-stream'
import { releasedSdkFiles } from './released-sdks.ts'
import { resultSchemas } from './result-schemas.mjs'
import { must } from './run.mjs'

const name = 'holdfast-client'
/** What browsers may load of the SDK, compressed. */
const browserBytes = 33 * 1024
const own = ['index', 'node'].map((entry) => `sdk/${entry}`)

/**
 * @param root the checkout
 * @param dist folder of the daemon's build, where `sdk` is replaced
 */
export async function buildSdk(root, dist) {
  const { version, license } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const manual = readFileSync(join(root, 'docs/reference/sdk.md'), 'utf8').replaceAll('VERSION', version)
  // Other documents are not in the package.
  const readme = manual.replaceAll(/\[([^\]]+)\]\((?!#|client-protocol\.md)[^)]+\)/g, '$1')
  const protocol = readFileSync(join(root, 'docs/reference/client-protocol.md'), 'utf8')
  const browser = await compile(root, 'index', { platform: 'browser', target: 'es2022', minify: true })
  const bytes = gzipSync(browser).length
  if (bytes > browserBytes)
    throw new Error(`the browser SDK is ${bytes} bytes compressed; the limit is ${browserBytes}`)
  const files = {
    'package.json': manifest({ version, license }),
    'README.md': readme,
    'client-protocol.md': protocol,
    'LICENSE-ws': readFileSync(join(root, 'node_modules/ws/LICENSE'), 'utf8'),
    'browser.js': browser,
    'node.js': await compile(root, 'node', {
      platform: 'node',
      target: 'node26',
      external: ['bufferutil', 'utf-8-validate'],
      // ws is CommonJS and asks for a require that modules do not have.
      banner: {
        js: "import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);",
      },
    }),
    ...(await types(root)),
  }
  const folder = join(dist, 'sdk')
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  const packed = await archive(files)
  const released = await releasedSdkFiles(root)
  const served = {
    [`${name}.tgz`]: packed,
    [`${name}.js`]: browser,
    [`${name}-${version}.tgz`]: packed,
    [`${name}-${version}.js`]: browser,
    ...released,
    'holdfast.py': readFileSync(join(root, 'packages/api/src/sdk/holdfast.py')),
    'README.md': readme,
    'client-protocol.md': protocol,
    'openapi.json': await describeApi(root, version),
    'index.html': page(version, Object.keys(released)),
  }
  for (const [file, content] of Object.entries(served)) writeFileSync(join(folder, file), content)
}

async function compile(root, entry, options) {
  const { outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: [`packages/api/src/sdk/${entry}.ts`],
    bundle: true,
    write: false,
    format: 'esm',
    mainFields: ['module', 'main'],
    logLevel: 'warning',
    legalComments: 'none',
    ...options,
  })
  return outputFiles[0].text
}

/** Declarations of what the two entries name, each beside the others as its source is. */
async function types(root) {
  const made = mkdtempSync(join(tmpdir(), 'holdfast-sdk-'))
  try {
    await must(
      join(root, 'node_modules/.bin/tsc'),
      // `npm run typecheck` checks these files. Parallel checkers would each resolve the same types again.
      ['-p', 'scripts/lib/sdk.tsconfig.json', '--noCheck', '--singleThreaded', '--outDir', made],
      {
        cwd: root,
        env: process.env,
        advice: 'fix the error above, then run this again',
      },
    )
    const files = {}
    const waiting = [...own]
    for (let module = waiting.pop(); module !== undefined; module = waiting.pop()) {
      const path = `types/${module}.d.ts`
      if (path in files) continue
      const text = readFileSync(join(made, `${module}.d.ts`), 'utf8')
      files[path] = text.replaceAll(/((?:from |import\()['"]\.[^'"]+)\.ts(?=['"])/g, '$1.js')
      for (const [, target] of text.matchAll(/(?:from|import\()\s*['"]([^'"]+)['"]/g)) {
        if (!target.startsWith('.'))
          throw new Error(
            `the SDK's types need the package ${target}, imported by ${module}: keep it out of sdk/api.ts`,
          )
        waiting.push(posix.join(dirname(module), target.replace(/\.ts$/, '')))
      }
    }
    return files
  } finally {
    rmSync(made, { recursive: true, force: true })
  }
}

async function describeApi(root, version) {
  const { openApi, describedProcedures } = await import(join(root, 'packages/api/src/router/openapi.ts'))
  return JSON.stringify(openApi(version, resultSchemas(root, describedProcedures)))
}

const manifest = ({ version, license }) =>
  `${JSON.stringify(
    {
      name: '@holdfast/client',
      version,
      description: 'Reads and posts messages of a Holdfast facility',
      license,
      type: 'module',
      engines: { node: '>=26' },
      sideEffects: false,
      exports: {
        '.': {
          node: { types: './types/sdk/node.d.ts', default: './node.js' },
          default: { types: './types/sdk/index.d.ts', default: './browser.js' },
        },
      },
    },
    null,
    2,
  )}\n`

/** An archive as npm takes it, the same for the same files. */
async function archive(files) {
  const tar = pack()
  for (const [file, content] of Object.entries(files))
    tar.entry({ name: `package/${file}`, mode: 0o644, mtime: new Date(0) }, content)
  tar.finalize()
  return gzipSync(await buffer(tar), { level: 9 })
}

const links = (files) =>
  [...new Set(files)].map((file) => `<li><a href="${file}">${file}</a></li>`).join('\n')

/** Programs take the first versioned name on this page for the current version. */
const page = (version, released) => `<!doctype html>
<html lang="en">
<head><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>Holdfast for programs</title></head>
<body>
<h1>Holdfast for programs</h1>
<p>Version ${version}. None of these files needs internet access.</p>
<ul>
<li><a href="README.md">Documentation</a>, and the <a href="client-protocol.md">protocol</a> for other languages</li>
<li><a href="${name}.tgz">${name}.tgz</a>: the package for Node and for browser apps with a bundler.
Download it, then run <code>npm install ./${name}.tgz</code></li>
<li><a href="${name}.js">${name}.js</a>: the browser client as a single file, for pages without a bundler</li>
<li><a href="holdfast.py">holdfast.py</a>: the Python client, a single file without dependencies</li>
<li><a href="openapi.json">openapi.json</a>: the procedures of the public API (OpenAPI 3.1), to generate a client in any language</li>
<li><a href="/ca.pem">ca.pem</a>: the CA certificate that clients must trust</li>
</ul>
<h2>Fixed versions</h2>
<p>These addresses keep their content after an update, as a lock file requires:
<code>npm install --cafile ca.pem https://NODE:7443/sdk/${name}-${version}.tgz</code></p>
<ul>
${links([`${name}-${version}.tgz`, `${name}-${version}.js`, ...released])}
</ul>
</body>
</html>
`

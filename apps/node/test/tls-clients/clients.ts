/** Real TLS clients that verify a server on loopback. Go and Mbed TLS come from conda-forge (scripts/lib/conda.mjs). */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'

const run = promisify(execFile)
const here = import.meta.dirname
const conda = join(here, '../../../../.tools/conda')

/** Resolves to `ok`, or to the client's error output. */
export type Verify = (caFile: string, port: number, name: string) => Promise<string>

const output = (program: string, args: string[]): Promise<string> =>
  run(program, args).then(
    ({ stdout }) => stdout.trim(),
    (error: { stderr: string; message: string }) => error.stderr || error.message,
  )

const verifier =
  (program: string, ...first: string[]): Verify =>
  (caFile, port, name) =>
    output(program, [...first, caFile, String(port), name])

const curl: Verify = (caFile, port, name) =>
  output('curl', [
    '-sS',
    '--noproxy',
    '*',
    '--cacert',
    caFile,
    '--connect-to',
    `::127.0.0.1:${port}`,
    `https://${name}/healthz`,
  ])

/** Compiles the clients into `folder`. */
export async function buildClients(
  folder: string,
): Promise<Record<'go' | 'python' | 'curl' | 'java' | 'mbedtls', Verify>> {
  const [go, mbedtls] = [join(folder, 'go-client'), join(folder, 'mbedtls-client')]
  // Go compiles its standard library on first use, which takes less time without optimization.
  const unoptimized = ['-gcflags=all=-N -l -dwarf=false', '-ldflags=-s -w']
  await run(join(conda, 'bin/go'), ['build', ...unoptimized, '-o', go, join(here, 'client.go')], {
    env: { ...process.env, CGO_ENABLED: '0', GOCACHE: join(conda, 'go-cache'), GOTOOLCHAIN: 'local' },
  })
  const libraries = ['mbedtls', 'mbedx509', 'tfpsacrypto'].map((name) => join(conda, `lib/lib${name}.so`))
  const paths = [`-I${conda}/include`, `-Wl,-rpath,${conda}/lib`]
  await run('gcc', ['-o', mbedtls, ...paths, join(here, 'client.c'), ...libraries])
  await run('javac', ['-d', folder, join(here, 'Client.java')])
  return {
    go: verifier(go),
    python: verifier('/usr/bin/python3', join(here, 'client.py')),
    curl,
    java: verifier('java', '-cp', folder, 'Client'),
    mbedtls: verifier(mbedtls),
  }
}

// Reads Debian 13's packages from this machine's mirrors, on any Debian release and without root. A temporary apt
// configuration leaves the machine's sources and packages as they are, and keeps its proxies and certificates.
import { spawnSync } from 'node:child_process'
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { must, StepError } from './run.mjs'

/** The Debian release of the appliance, the container image and etcd. */
export const suite = 'trixie'
const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg'
/** How long a connection may stay silent; without a mirror, the start must not wait for minutes. */
const connectionTimeoutSeconds = 15

/** The Debian mirrors in this machine's apt sources. `security` is undefined if they name none. */
export function debianMirrors() {
  const { stdout, error } = spawnSync(
    'apt-get',
    ['indextargets', '--format', '$(ORIGIN)|$(RELEASE)|$(COMPONENT)|$(REPO_URI)', 'Created-By: Packages'],
    { encoding: 'utf8' },
  )
  if (error) throw new StepError('apt-get is not installed')
  const sources = stdout
    .split('\n')
    .map((line) => line.split('|'))
    .filter(([, , component]) => component === 'main')
  // Suites such as trixie-security can be on other servers.
  const releases = sources.filter(([, release]) => /^[a-z]+$/.test(release))
  // The origin is known only where apt has read its lists before.
  const main = releases.find(([origin]) => origin === 'Debian') ?? releases[0]
  if (!main)
    throw new StepError(
      "apt has no Debian mirror: add one to /etc/apt/sources.list.d and run 'apt-get update'",
    )
  const security = sources.find(([origin, release]) => origin === 'Debian' && release.endsWith('-security'))
  return { main: main[3], security: security?.[3] }
}

/** A line of sources.list that only Debian's keys may sign. */
export function debianSource(uri, release, component = 'main') {
  return `deb [signed-by=${keyring}] ${uri} ${release} ${component}`
}

/** The lines of sources.list for Debian 13 with its updates and security fixes. */
export function debianSources() {
  const { main, security } = debianMirrors()
  return [
    debianSource(main, suite),
    debianSource(main, `${suite}-updates`),
    ...(security ? [debianSource(security, `${suite}-security`)] : []),
  ]
}

/**
 * Downloads and verifies the package lists of `sources`, then calls `work` with a temporary folder and the path of the
 * configuration for `apt-get -c`.
 * @throws StepError when a source cannot be read or its signature is invalid
 */
export async function withApt(sources, work) {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-apt-'))
  try {
    const config = configure(folder, sources)
    await must('apt-get', ['-c', config, 'update', '-q'], {
      advice: "Debian's package lists could not be read",
    })
    return await work({ folder, config })
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

function configure(folder, sources) {
  const architecture = process.arch === 'x64' ? 'amd64' : process.arch
  // apt downloads as a user of its own.
  chmodSync(folder, 0o755)
  for (const path of ['lists/partial', 'cache/archives/partial'])
    mkdirSync(join(folder, path), { recursive: true })
  writeFileSync(join(folder, 'status'), '')
  writeFileSync(join(folder, 'sources.list'), `${sources.join('\n')}\n`)
  const settings = {
    'Dir::State': folder,
    'Dir::State::lists': join(folder, 'lists'),
    'Dir::State::status': join(folder, 'status'),
    'Dir::Cache': join(folder, 'cache'),
    'Dir::Etc::sourcelist': join(folder, 'sources.list'),
    'Dir::Etc::sourceparts': '/dev/null',
    // The machine's pinning could forbid another release's packages.
    'Dir::Etc::preferences': '/dev/null',
    'Dir::Etc::preferencesparts': '/dev/null',
    'Acquire::Languages': 'none',
    'Acquire::Retries': '1',
    'Acquire::http::Timeout': String(connectionTimeoutSeconds),
    'Acquire::https::Timeout': String(connectionTimeoutSeconds),
    'APT::Architecture': architecture,
    'APT::Architectures::': architecture,
    'APT::Update::Error-Mode': 'any',
    // Signatures are the only check of a download, so the machine's settings must not turn them off.
    'Acquire::AllowInsecureRepositories': 'false',
    'APT::Get::AllowUnauthenticated': 'false',
  }
  // The machine's hooks maintain the machine's lists, which are not touched here.
  const hooks = ['Pre-Invoke', 'Post-Invoke', 'Post-Invoke-Success'].map((name) => `APT::Update::${name}`)
  const lines = [
    ...['APT::Architectures', 'APT::Default-Release', ...hooks].map((name) => `#clear ${name};`),
    ...Object.entries(settings).map(([name, value]) => `${name} "${value}";`),
  ]
  const config = join(folder, 'apt.conf')
  writeFileSync(config, `${lines.join('\n')}\n`)
  return config
}

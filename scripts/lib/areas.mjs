// The slow tests of each area of the product, for `npm test -- --changed`. Slow tests start the daemon as a process, open
// the built UI or boot the image, so their imports do not show which sources they cover.
import { dirname } from 'node:path'

/**
 * A changed file belongs to every area whose `sources` match its path. `tests` matches the paths of slow tests.
 * @type {{ name: string, sources: RegExp, tests: RegExp }[]}
 */
export const areas = [
  {
    name: 'dependencies',
    sources: /^package-lock\.json$|^(vitest|playwright)\.config\.ts$/,
    tests: /./,
  },
  {
    name: 'edge nodes',
    sources: /\/(edges?|enrolment|topology)[/.]|\b(edge|relay|courier|home)[\w-]*\.tsx?$/,
    tests: /edge|relay|site|topology|detours|vlans|onward|core-requests/,
  },
  {
    name: 'cluster',
    sources: /\/(cluster|peer|log\/etcd|copies|recovery)[/.]|\/roles\/member|\/lib\/etcd\./,
    tests: /cluster|failover|etcd-log|copies|forgotten-log|version-skew|admission/,
  },
  {
    name: 'log and storage',
    sources: /^packages\/db\/|\/src\/(data|roles|platform)\/|\/src\/(log|state)\/[\w-]+\.ts$/,
    tests: /\/chaos\/|\/compat\/|start-stop|version-skew|integration\/cluster\./,
  },
  {
    name: 'messages',
    sources: /\/(messages|channels|gateway|reader|presence|notices)[/.]|\/contract\/(frames|protocol)\./,
    tests: /messages|channels|unread|urgent|presence|wall-display|export|search|fuzz|slow-consumers/,
  },
  {
    name: 'accounts',
    sources: /\/(auth|people|groups|factors|grants|devices|session|policy|setup)[/.]|\/src\/trust\//,
    tests: /login|people|factors|grants|device|step-up|must-change|account|setup|hr-sync/,
  },
  {
    name: 'identity providers',
    sources: /\/(auth|identity|identities|ldap|ldap-sync|oidc|single-sign-on)[/.]|\/features\/directory\//,
    tests: /identit|ldap|oidc|single-sign-on|directory\.spec/,
  },
  { name: 'import', sources: /\/imports?[/.]/, tests: /import|mattermost/ },
  {
    name: 'certificates',
    sources: /\/(ca|trust)[/.]/,
    tests: /[/-]ca\.integration|trust\.spec|doctor|tls-clients/,
  },
  {
    name: 'files',
    sources: /\/(files|stored-files|uploads)[/.]|\/file-[\w-]+\.ts$/,
    tests: /files|malware/,
  },
  { name: 'backups', sources: /\/(backups?|restore)[/.]/, tests: /backup|restore/ },
  { name: 'audit log', sources: /\/audit(-files)?[/.]/, tests: /audit/ },
  {
    name: 'integrations',
    sources: /\/(intake|tokens|hooks|hook-formats|hook-refusals)[/.]|^examples\//,
    tests: /intake|tokens|hooks|outgoing|hr-sync|python-client/,
  },
  {
    name: 'clients',
    sources: /^packages\/api\/src\/(client|sdk|router)\/|\/lib\/(sdk|result-schemas)\./,
    tests: /sdk|python-client|\/compat\//,
  },
  { name: 'commands', sources: /\/src\/cli\/[\w-]+\.ts$/, tests: /\/src\/cli\/|\/compat\// },
  { name: 'rate limits', sources: /\/(budgets|limits)[/.]/, tests: /budgets|limits|floods|edge-shares/ },
  { name: 'discovery', sources: /\/discovery[/.]/, tests: /discovery|vlans|no-internet/ },
  {
    name: 'settings and status',
    sources: /\/(settings|config|overview|time)[/.]/,
    tests: /settings|overview|doctor|health|start-faults|lab-node/,
  },
  { name: 'node pages', sources: /\/nodes[/.]|\/node-[\w-]+\//, tests: /\/nodes?[-.]/ },
  { name: 'alarms and pagers', sources: /\/(alarms?|pagers?|ntfy)[/.-]/, tests: /alarm|pager|ntfy/ },
  { name: 'alerts', sources: /\/alerts[/.]/, tests: /alerts/ },
  { name: 'worker processes', sources: /\/(processes|log\/beside)\//, tests: /compose\/services|onward/ },
  {
    name: 'appliance and updates',
    sources: /^appliance\/|\/(machine|updates?)[/.]/,
    tests: /^appliance\/|rollout|unpack|edge-machine|cluster\.spec/,
  },
  {
    name: 'installation',
    sources: /^(bin\/|package\.json$)|^scripts\/(?!test|lib\/(areas|selection|runners))/,
    tests: /install|\.vm\.test/,
  },
  {
    name: 'UI frame',
    sources: /^apps\/admin\/(?!e2e\/|features\/(?!session\/))/,
    tests: /(shell|keyboard|login|overview|manual|unsaved)\.spec/,
  },
  { name: 'demo', sources: /\/src\/demo\//, tests: /demo|screenshots/ },
  { name: 'benchmarks', sources: /^bench\//, tests: /^bench\// },
  { name: 'test network', sources: /^apps\/node\/test\/lab\//, tests: /\/test\/(lab|chaos)\/|no-internet/ },
  { name: 'test harness', sources: /^apps\/node\/test\/[\w-]+\.ts$/, tests: /\.(integration|spec)\./ },
]

const isTest = (path) => /\.(test|spec)\.ts$/.test(path)
const isDocument = (path) => /\.(md|png)$/.test(path)

/**
 * The slow tests that a change selects: those that changed, those in the folder of a changed source, and those of its areas.
 * @param {string[]} changedFiles
 * @param {string[]} slowTests
 */
export function affected(changedFiles, slowTests) {
  const sources = changedFiles.filter((path) => !isTest(path) && !isDocument(path))
  const folders = new Set(sources.map((path) => dirname(path)))
  const hit = areas.filter((area) => sources.some((path) => area.sources.test(path)))
  return {
    areaNames: hit.map(({ name }) => name),
    tests: slowTests.filter(
      (path) =>
        changedFiles.includes(path) ||
        folders.has(dirname(path)) ||
        hit.some(({ tests }) => tests.test(path)),
    ),
  }
}

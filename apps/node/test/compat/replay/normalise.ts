/** Replaces the values that differ between two runs of one version, and wording, with placeholders. */
import type { Json, Results } from './recordings.ts'

interface Context {
  /** The time at which the scenario started. */
  startMs: number
  version: string
}

/** Matches paths that end in one of the space-separated patterns. A path is `parent.field`, without array indexes. */
const fields = (...patterns: string[]) => new RegExp(`(^|\\.)(${patterns.join(' ').replaceAll(' ', '|')})$`)

/** Only the type of these fields is compared. */
const typeOnly = fields(
  // Wording.
  '(error|body|steps|checks).message why found mend description lockReason grant.title',
  // Secrets and digests.
  'password token nonce thumbprint root note secret approvalCode confirmation branch data.occurrence',
  // Measurements, and properties of the machine.
  'tookMs durationMs remainingMs bytes (data|diskFree|first|day)Bytes sent.\\w+ searchLag body.time platform',
  // Positions in the logs, which depend on timers.
  'index logIndex events auditEvents checkpoints position backlog waiting audit.seq (newest|against).size',
)

/** These fields must exist. Timing decides their type too. */
const presenceOnly = fields(
  'lastSeenAt tokens.usedAt presence (sample|pace).\\w+ history alerts copying deliveredAt laggards diskEncryption',
)

const randomTexts: [RegExp, string][] = [
  [/\b([\dA-F]{2}:){31}[\dA-F]{2}\b/g, '<fingerprint>'],
  [/-----BEGIN CERTIFICATE[\s\S]+/g, '<certificates>'],
  [/\b[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\b/g, '<uuid>'],
  [/^(in\.[\w.-]{40,}|kaldvik-1-\d+-\d+|(escalation-|reopen-)?[\w-]{43})$/g, '<generated>'],
  [/^[\w-]{43}\n[\w-]{22}$/g, '<generated with suffix>'],
  [/\bhf_[\w-]+/g, '<token>'],
  [/\bHF\w*-[\w-]{20,}|^([\dA-Z]{4}-){3}[\dA-Z]{4}$/g, '<code>'],
  [/\bage1\w+|(?<=\+)[\da-f]{8}\+\S+/g, '<key>'],
  [/\b[\da-f]{12,}\b/g, '<hex>'],
  [/\b[\dA-Z]{26}\b/g, '<ulid>'],
  [/\d{8}T\d{6}Z|(?<=^t=)\d{10}/g, '<time>'],
  // Jobs are internal, and a job has a time of its last success only once it has run.
  [/(?<=^holdfast_job_\w+\{name=)[^}]+/g, '<job>'],
  [/(?<=localhost:)\d{5}\b/g, '<port>'],
]

const id = /\b([a-z]{1,2})_[\da-z]{20}\b/g
const isoTime = /\d{4}-\d\d-\d\dT[\d:.]+Z/g
const hourMs = 3_600_000

/** Keeps the distance from the start, so that a changed lifetime shows. */
function timeOf(ms: number, { startMs }: Context): string {
  const hours = Math.round((ms - startMs) / hourMs)
  if (hours === 0) return '<now>'
  return `<now${hours > 0 ? '+' : ''}${hours % 24 === 0 ? `${hours / 24}d` : `${hours}h`}>`
}

function normaliseText(text: string, context: Context): string {
  return randomTexts
    .reduce((result, [pattern, placeholder]) => result.replaceAll(pattern, placeholder), text)
    .replaceAll(id, '<$1_id>')
    .replaceAll(isoTime, (time) => `ISO ${timeOf(Date.parse(time), context)}`)
    .replaceAll(
      new RegExp(`(?<![\\d.])${context.version.replaceAll('.', '\\.')}(?!\\.?\\d)`, 'g'),
      '<version>',
    )
}

function normaliseValue(value: Json, path: string, context: Context): Json {
  if (presenceOnly.test(path)) return '<any>'
  if (value === null) return null
  if (Array.isArray(value)) return value.map((each) => normaliseValue(each, path, context))
  if (typeof value === 'object')
    return Object.fromEntries(
      Object.entries(value).map(([key, each]) => [
        normaliseText(key, context),
        normaliseValue(each, `${path}.${key}`, context),
      ]),
    )
  if (typeOnly.test(path)) return `<${typeof value}>`
  if (typeof value === 'string') return normaliseText(value, context)
  return typeof value === 'number' && value > 1e12 && value < 1e13 ? timeOf(value, context) : value
}

export function normalise(results: Results, context: Context): Results {
  const copy = structuredClone(results)
  for (const step of Object.values(copy).flat())
    step.output &&= step.output.map((line) => normaliseValue(line, '', context))
  return copy
}

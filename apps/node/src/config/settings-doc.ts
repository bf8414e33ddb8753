/**
 * Makes docs/reference/settings.md from the schema: `npm run docs` writes it, and a test fails while it is
 * not current.
 */
import { writeFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import * as z from 'zod'
import {
  type ConfigKey,
  configKeys,
  configSchema,
  flagName,
  settingsFileName,
  variableName,
} from './config.ts'

export const settingsDocPath = fileURLToPath(
  new URL('../../../../docs/reference/settings.md', import.meta.url),
)

interface JsonSchema {
  type?: string
  enum?: string[]
  minimum?: number
  maximum?: number
  items?: JsonSchema
  anyOf?: JsonSchema[]
}

/** Bounds that only say "a safe integer" are noise. */
const unbounded = Number.MAX_SAFE_INTEGER

function typeText(schema: JsonSchema): string {
  if (schema.anyOf) return schema.anyOf.map(typeText).join(' or ')
  if (schema.enum) return schema.enum.map((value) => `\`${value}\``).join(', ')
  if (schema.type === 'array') return `list of ${typeText(schema.items ?? {})}`
  if (schema.type !== 'integer') return schema.type ?? 'any'
  const { minimum = 0, maximum = unbounded } = schema
  return maximum === unbounded ? `integer from ${minimum}` : `integer, ${minimum}–${maximum}`
}

function row(key: ConfigKey): string {
  const field = configSchema.shape[key]
  const schema = z.toJSONSchema(field) as JsonSchema
  const preset = field.safeParse(undefined)
  const presetText = preset.success ? `\`${JSON.stringify(preset.data)}\`` : 'none (required)'
  return `### ${key}

${field.description ?? ''}

| Default | Values | Flag | Environment variable |
|---|---|---|---|
| ${presetText} | ${typeText(schema)} | \`${flagName(key)}\` | \`${variableName(key)}\` |
`
}

export function renderSettingsDoc(): string {
  return `# Node settings

Generated from \`apps/node/src/config/config.ts\` by \`npm run docs\`. Edit the source, not this page.

Settings come from these sources, in increasing order of precedence: the default, the file \`${settingsFileName}\` in the data folder
(one JSON object with any setting except \`dataDir\`), an environment variable, and a flag of \`holdfast serve\`. In variables and flags,
separate list items with commas. A setting whose name ends in a unit also takes a [duration](time-values.md#durations), such as 30s.
If a setting is invalid or unknown, the node does not start and prints an error that names it.

Secrets are never setting values. They are read from files, which a setting names or which are passed by systemd's \`LoadCredential=\`.
Facility-wide settings, such as retention and device approval, are set in the admin UI or with \`holdfast settings\`.

${configKeys.map(row).join('\n')}`
}

if (import.meta.main) {
  await writeFile(settingsDocPath, renderSettingsDoc())
  console.log(`Wrote ${settingsDocPath}`)
}

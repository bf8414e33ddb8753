/** How the daemon, which sees no devices, asks root to use a stick, and what root answers. */
import { constants, existsSync, readFileSync, rmSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { optionalTexts } from '@holdfast/api/contract/texts-schema'
import * as z from 'zod'
import { atomicWriteFile, ensureDir } from '../platform/files.ts'
import type { AppliancePaths } from './paths.ts'

/** The stick with this label gets each new backup. */
export const backupStickLabel = 'HF-BACKUP'
const readableFile = 0o644

const id = z.string().max(64)
const requestSchema = z.discriminatedUnion('do', [
  /** Brings the backup that was just made to the stick for backups. */
  z.strictObject({ do: z.literal('copy'), id, file: z.string().max(255) }),
  /** Says which backups are on any stick. */
  z.strictObject({ do: z.literal('list'), id }),
  /** Hands a backup on a stick to the node, which is not set up yet. */
  z.strictObject({ do: z.literal('take'), id, device: z.string().max(100), file: z.string().max(255) }),
])
export type StickRequest = z.infer<typeof requestSchema>

/** What a backup on a stick says of itself. */
const stickBackup = z.object({
  device: z.string(),
  label: z.string(),
  file: z.string(),
  facility: z.string(),
  nodeName: z.string(),
  createdAt: z.int(),
  bytes: z.int(),
  /** Files of messages; null: it is without them. */
  files: z.object({ count: z.int(), bytes: z.int(), missing: z.int() }).nullable(),
})

export const stickAnswers = {
  copy: z.object({
    at: z.int(),
    /** One line; null: the newest backup is on the stick, and was read back. */
    problem: z.string().nullable(),
    /** Why the files of messages are not with it; null: they are, or it has none. */
    withoutFiles: z.string().nullable().default(null),
    texts: optionalTexts,
    copied: z
      .object({ file: z.string(), sha256: z.string(), createdAt: z.int(), index: z.int(), place: z.string() })
      .nullable(),
  }),
  list: z.object({ id, backups: z.array(stickBackup) }),
  take: z.object({ id, problem: z.string().nullable() }),
}
type Answers = { [Kind in keyof typeof stickAnswers]: z.infer<(typeof stickAnswers)[Kind]> }
export type StickCopyAnswer = Answers['copy']
export type StickBackup = z.infer<typeof stickBackup>

/** Called by the daemon. */
export async function requestStick(paths: AppliancePaths, request: StickRequest): Promise<void> {
  await atomicWriteFile(paths.stickRequest, `${JSON.stringify(requestSchema.parse(request))}\n`)
}

/** Called by root. No link is followed, and no pipe waited for. @returns null when nothing, or nonsense, was asked */
export async function takeStickRequest(paths: AppliancePaths): Promise<StickRequest | null> {
  if (!existsSync(paths.stickRequest)) return null
  const flag = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK
  const text = await readFile(paths.stickRequest, { encoding: 'utf8', flag }).catch(() => '')
  rmSync(paths.stickRequest, { force: true })
  try {
    return requestSchema.parse(JSON.parse(text))
  } catch {
    return null
  }
}

/** Called by root. */
export async function answerStick<Kind extends keyof Answers>(
  paths: AppliancePaths,
  kind: Kind,
  answer: Answers[Kind],
): Promise<void> {
  await ensureDir(paths.stickAnswers, 0o755)
  await atomicWriteFile(join(paths.stickAnswers, `${kind}.json`), `${JSON.stringify(answer)}\n`, readableFile)
}

/** Called by the daemon; null: there is none yet. */
export function stickAnswer<Kind extends keyof Answers>(
  paths: AppliancePaths,
  kind: Kind,
): Answers[Kind] | null {
  try {
    const text = readFileSync(join(paths.stickAnswers, `${kind}.json`), 'utf8')
    return stickAnswers[kind].parse(JSON.parse(text)) as Answers[Kind]
  } catch {
    return null
  }
}

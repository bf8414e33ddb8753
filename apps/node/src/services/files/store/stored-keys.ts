/**
 * The secret keys in the table `file_key` are encrypted with a key that needs the folder `secrets/`, so that a copy of the database does
 * not open the files. A core node uses the key of the facility's other secrets, which follows a CA replacement.
 */
import type Database from 'better-sqlite3'
import { readSetting } from '../../../state/settings/settings.ts'
import { edgeSealingKey } from '../../../trust/edge-key.ts'
import { keptAuthorities } from '../../../trust/files.ts'
import { unseal } from '../../../trust/sealed.ts'
import { openFactorKey } from '../../identity/factors/factor-key.ts'

export interface KeyPair {
  secret: string
  recipient: string
}

/** Whose secrets decrypt the keys of a database: those in the data folder of a core node, or of an edge node. */
export interface KeyHolder {
  kind: 'core' | 'edge'
  dataFolder: string
}

export const storedKeysSql = 'SELECT secret, recipient FROM file_key ORDER BY no DESC'

/** The associated data, which ties an encrypted secret to its row. */
export const placeOf = (recipient: string): string => `file key ${recipient}`

/** A key stays unencrypted while a node of the previous release may need it. */
export const isPlain = ({ secret }: KeyPair): boolean => secret.startsWith('AGE-SECRET-KEY-')

export const cacheSealingKey = (dataFolder: string): Buffer => edgeSealingKey(dataFolder, 'file cache')

/** @throws if the node lacks the key, as a member does until it votes, or until it has fetched a new CA */
export function secretOf(key: KeyPair, db: Database.Database, { kind, dataFolder }: KeyHolder): string {
  if (isPlain(key)) return key.secret
  const sealingKey =
    kind === 'edge'
      ? cacheSealingKey(dataFolder)
      : openFactorKey(readSetting(db, 'factors.key') ?? '', keptAuthorities(dataFolder))
  if (sealingKey === null) throw new Error("this node's CA key does not decrypt the key of the files")
  return unseal(sealingKey, key.secret, placeOf(key.recipient))
}

/** The facility's keys, decrypted, the newest first. @throws as `secretOf` */
export const readFileKeys = (db: Database.Database, dataFolder: string): (KeyPair & { at: number })[] =>
  db
    .prepare<[], KeyPair & { at: number }>('SELECT secret, recipient, at FROM file_key ORDER BY no DESC')
    .all()
    .map((key) => ({ ...key, secret: secretOf(key, db, { kind: 'core', dataFolder }) }))

/** Whether only the previous CA opens the facility's secrets, which is so for a moment after a CA replacement. */
export function needsPreviousCa(db: Database.Database, dataFolder: string): boolean {
  const sealed = readSetting(db, 'factors.key') ?? ''
  return openFactorKey(sealed, keptAuthorities(dataFolder).slice(1)) !== null
}

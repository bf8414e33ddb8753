/** Runs imports through the API, and reads their result from a node's database. */
import { readFileSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { Api } from '@holdfast/api/client/api'
import { createImport } from '@holdfast/api/client/create-import'
import { type ImportStart, type ImportView, isImportRunning } from '@holdfast/api/contract/imports'
import Database from 'better-sqlite3'
import { eventually, type Person, type TestNode } from '../harness.ts'

export const exportFile = (path: string, content = readFileSync(path)): File =>
  new File([content], basename(path), { lastModified: statSync(path).mtimeMs })

/** A node with the session that imports there. */
export type Importer = Pick<TestNode, 'upload'> & { owner: Pick<Person, 'api' | 'token'> }

/** @returns the import's ID */
export async function uploadExport(node: Importer, file: File): Promise<string> {
  const { api, token } = node.owner
  const { id } = await createImport(api, file)
  await node.upload(Buffer.from(await file.arrayBuffer()), { purpose: 'imports', uploadId: id, token })
  return id
}

export async function startImport(
  node: Importer,
  path: string,
  options: Partial<ImportStart> = {},
): Promise<string> {
  const id = await uploadExport(node, exportFile(path))
  await node.owner.api.imports.start.mutate({ id, ...options })
  return id
}

export const importEnded = (api: Api, id: string): Promise<ImportView> =>
  eventually('the end of the import', async () => {
    const view = await api.imports.status.query({ id })
    return !isImportRunning(view.state) && view
  })

export const importFile = async (node: Importer, path: string, options: Partial<ImportStart> = {}) =>
  importEnded(node.owner.api, await startImport(node, path, options))

export async function reportLines(api: Api, { id }: ImportView): Promise<string[]> {
  const { rows } = await api.imports.report.query({ id })
  return rows.map(({ level, item, reason }) => `${level} ${item}: ${reason}`)
}

export function queryNode(node: TestNode, sql: string, ...values: unknown[]): unknown[] {
  const db = new Database(join(node.dataDir, 'cluster.db'), { readonly: true })
  try {
    return db
      .prepare(sql)
      .raw()
      .all(...values)
  } finally {
    db.close()
  }
}

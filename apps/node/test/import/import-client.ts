/** Runs imports through the API, and reads their result from a node's database. */
import { openAsBlob, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { Api } from '@holdfast/api/client/api'
import { type ExportFile, uploadExport } from '@holdfast/api/client/upload-export'
import { type ImportStart, type ImportView, isImportRunning } from '@holdfast/api/contract/imports'
import Database from 'better-sqlite3'
import { eventually, type TestNode } from '../harness.ts'

export async function exportFile(path: string): Promise<ExportFile> {
  const blob = await openAsBlob(path)
  const slice = (start: number, end: number) => blob.slice(start, end)
  return { name: basename(path), size: blob.size, lastModified: statSync(path).mtimeMs, slice }
}

export async function startImport(
  api: Api,
  path: string,
  options: Partial<ImportStart> = {},
): Promise<string> {
  const { id } = await uploadExport(api, await exportFile(path))
  await api.imports.start.mutate({ id, ...options })
  return id
}

export const importEnded = (api: Api, id: string): Promise<ImportView> =>
  eventually('the end of the import', async () => {
    const view = await api.imports.status.query({ id })
    return !isImportRunning(view.state) && view
  })

export const importFile = async (api: Api, path: string, options: Partial<ImportStart> = {}) =>
  importEnded(api, await startImport(api, path, options))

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

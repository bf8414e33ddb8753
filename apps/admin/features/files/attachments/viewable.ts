import { kindOfFile } from '@holdfast/api/contract/file-types'
import type { FileView } from '@holdfast/api/contract/files'

/** Whether the viewer can show a file on the page. */
export const isViewable = ({ type, expired, held }: FileView): boolean =>
  !(expired || held || ['pdf', 'other'].includes(kindOfFile(type)))

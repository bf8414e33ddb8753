/** Keeps the import path `@holdfast/api/contract/update-inputs` of 0.1.0 working. New code imports the modules below. */
export {
  maxBundleBytes,
  rolloutPatienceMinutes,
  type UpdateInstall,
  type UpdateUpload,
  updateInstall,
  updateUpload,
} from '../contract/updates.ts'
export { uploadChunkBytes } from '../contract/uploads.ts'
